/**
 * Shell scripts that call `flotilla complete` when the user presses Tab. They contain no command
 * names, so they keep working after an upgrade.
 */
export const SHELLS = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof SHELLS)[number];

export const SCRIPTS: Readonly<Record<Shell, string>> = {
  bash: `# Completes flotilla in bash. Put this line into ~/.bashrc: eval "$(flotilla completion bash)"
_flotilla() {
  local word rest
  COMPREPLY=()
  while IFS=$'\\t' read -r word rest; do
    COMPREPLY+=("$word")
  done < <("$1" complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _flotilla flotilla
`,
  zsh: `#compdef flotilla
# Completes flotilla in zsh. Put this line into ~/.zshrc, after compinit: source <(flotilla completion zsh)
_flotilla() {
  local -a found
  local line
  while IFS= read -r line; do
    found+=("\${line/$'\\t'/:}")
  done < <("\${words[1]}" complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)
  if (( \${#found} )); then _describe flotilla found; else _files; fi
}
compdef _flotilla flotilla
`,
  fish: `# Completes flotilla in fish. Run: flotilla completion fish > ~/.config/fish/completions/flotilla.fish
function __flotilla_complete
    set -l before (commandline -opc)
    set -l current (commandline -ct)
    set -l command $before[1]
    set -e before[1]
    $command complete -- $before "$current" 2>/dev/null
end
complete -c flotilla -a '(__flotilla_complete)'
`,
};
