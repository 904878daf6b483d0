/** Shows the broker's explanation of why a group is not consuming. */
import type { Finding } from '../../api/views/group-diagnostic-finding.ts';
import { Command } from '../components/copyable-cli-command.tsx';
import { missingHistory } from '../components/states.tsx';
import { now } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { nameOf, type ExplanationView } from './response-types.ts';
import { withLocalTimes } from './local-times.ts';

const SIGNS: Readonly<Record<Finding['level'], readonly [sign: string, name: string]>> = {
  problem: ['!', 'Problem'],
  notice: ['i', 'Notice'],
  fine: ['✓', 'OK'],
};

export function Findings({ findings, notAsked }: Pick<ExplanationView, 'findings' | 'notAsked'>) {
  return (
    <ul class="group-findings">
      {findings.map((finding) => (
        // The list key does not include the finding's text, because that text changes every second.
        <li key={keyOf(finding)} class={finding.level}>
          <FindingText finding={finding} />
        </li>
      ))}
      {notAsked.length > 0 && (
        <li class="notice">
          <Sign level="notice" />
          <p>{missingHistory(notAsked)}</p>
        </li>
      )}
    </ul>
  );
}

function keyOf({ kind, memberId, partitions }: Finding): string {
  return JSON.stringify([kind, memberId, partitions]);
}

function FindingText({ finding }: { readonly finding: Finding }) {
  const { level, text, next, command, waitingKeys } = finding;
  return (
    <>
      <Sign level={level} />
      <div>
        <p>
          <UserText text={withLocalTimes(text, now.peek())} />
        </p>
        {waitingKeys?.oldest.map((one, at) => (
          <p key={at}>
            Key{' '}
            <code>
              <UserText text={one.key} />
            </code>{' '}
            waits at offset {one.offset} of {nameOf(one)}.
          </p>
        ))}
        {next && (
          <p class="next">
            <UserText text={next} />
          </p>
        )}
        {command && <Command line={command} />}
      </div>
    </>
  );
}

function Sign({ level }: { readonly level: Finding['level'] }) {
  const [sign, name] = SIGNS[level];
  return (
    <span class="sign" role="img" aria-label={name}>
      {sign}
    </span>
  );
}
