/**
 * Removes anything that looks like a secret from a text. It errs on the side of removing too much,
 * because debugging never needs a secret and a leaked one cannot be taken back.
 */
const REMOVED = '[removed]';

const SECRET_NAME =
  'pass(?:word|wd|phrase)?|pwd|secret|token|credential|api[_-]?key|private[_-]?key|stored[_-]?key|server[_-]?key|salt|salted|proof|jaas|cookie|authorization';
/** One word, or a quoted string. */
const WORD = `(?:"(?:[^"\\\\]|\\\\.)*"?|'[^']*'?|[^\\s"',;]+)`;
const KEY_END = '-----END [A-Z ]*PRIVATE KEY-----';

/**
 * The patterns are applied in order, each to the output of the previous one. To keep matching fast
 * on long lines, no pattern starts with an unanchored wildcard.
 */
const PATTERNS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [new RegExp(`-----BEGIN [A-Z ]*PRIVATE KEY-----[\\s\\S]*?(?:${KEY_END}|$)`, 'g'), REMOVED],
  // A private key whose beginning was cut off.
  [new RegExp(`^[\\s\\S]*?${KEY_END}`), REMOVED],
  [/^[ \t]*[A-Za-z0-9+/]{60,}={0,2}[ \t]*$/gm, REMOVED],
  [/\beyJ[\w-]{5,300}\.[\w-]+(?:\.[\w-]*)?/g, REMOVED],
  [/\b(Bearer|Basic)\s+[\w.~+/=-]{6,}/gi, `$1 ${REMOVED}`],
  [/:\/\/[^\s/@"']{1,500}@/g, `://${REMOVED}@`],
  // The query string of a URL.
  [/(:\/\/[^\s?"'\\]{1,500}\?)[^\s"'\\]+/g, `$1${REMOVED}`],
  // Secrets in prose and command lines: `with password X`, `--passphrase X`, `curl -u alice:X`.
  [
    new RegExp(`((?:\\bwith |--[\\w-]{0,50})(?:${SECRET_NAME})[\\w-]{0,50}\\s+)${WORD}`, 'gi'),
    `$1${REMOVED}`,
  ],
  [
    new RegExp(`((?:^|\\s)(?:-u|--user|--proxy-user)[\\s=]*["']?[^\\s:"']{1,300}:)${WORD}`, 'gm'),
    `$1${REMOVED}`,
  ],
  // Quote the replacement, so that JSON stays valid.
  [secretValue(`"\\s*:\\s*`, `"(?:[^"\\\\]|\\\\.)*"?|[^\\s,}\\]]+`), `$1"${REMOVED}"`],
  [secretValue(`\\s*[:=]\\s*`, `"(?:[^"\\\\]|\\\\.)*"?|'[^']*'?|[^\\s,;&]+`), `$1${REMOVED}`],
];

function secretValue(between: string, value: string): RegExp {
  return new RegExp(`((?:${SECRET_NAME})[\\w.-]{0,100}${between})(?:${value})`, 'gi');
}

/** Fields of a log line that could hold parts of records. */
const RECORD_FIELDS =
  /("(?:key|value|values|record|records|payload|body|headers|metadata)"\s*:\s*)(?:"(?:[^"\\]|\\.)*"?|\[[^\]]*\]?|\{[^}]*\}?)/gi;

export function isSecretName(name: string): boolean {
  return new RegExp(SECRET_NAME, 'i').test(name);
}

export class Redactor {
  /** Known secrets, which are removed wherever they appear. */
  private readonly secrets: readonly string[];

  constructor(secrets: readonly string[]) {
    this.secrets = secrets.filter((secret) => secret.length > 0);
  }

  text(text: string): string {
    let clean = text;
    for (const secret of this.secrets) {
      for (const form of formsOf(secret)) clean = clean.replaceAll(form, REMOVED);
    }
    for (const [pattern, replacement] of PATTERNS) clean = clean.replace(pattern, replacement);
    return clean;
  }

  log(text: string): string {
    return this.text(text.replace(RECORD_FIELDS, `$1"${REMOVED}"`));
  }
}

/** The encodings of a secret in JSON, URLs and HTTP headers. */
function formsOf(secret: string): string[] {
  const forms = [
    secret,
    JSON.stringify(secret).slice(1, -1),
    encodeURIComponent(secret),
    Buffer.from(secret).toString('base64'),
  ];
  return [...new Set(forms)];
}
