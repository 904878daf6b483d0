/**
 * Draws the logs of a Raft group stacked on one axis, with the leader's matchIndex and nextIndex
 * for each follower.
 */
import type { JSX } from 'preact';
import { showCount } from '../../base/format-units.ts';
import { axisFor, stretchesOf, type Axis, type Stretch } from './log-position-axis.ts';
import { termClass } from './shared-svg-attributes.ts';
import type { FollowerPicture, LogPicture, RaftPicture, ServerPicture } from './diagram-model.ts';
import { round } from './ring.ts';
import { useWidth } from './use-element-width.ts';
import { SIGNS } from './accessible-descriptions.ts';

const NAME_WIDTH = 36;
const STRIP = 30;
/**
 * The heights of the two rows below a log. `MARKS` is the row with the matchIndex and nextIndex
 * indicators. `NUMBERS` is the row with the offsets, which only long logs have.
 */
const MARKS = 14;
const NUMBERS = 14;
const GAP = 8;
/** Height of the header with the entry numbers, which start at 1 as in the Raft paper. */
const HEAD = 18;

export function LogView({ picture }: { readonly picture: RaftPicture }): JSX.Element {
  const [element, width] = useWidth<HTMLDivElement>(360);
  const axis = axisFor(picture, width - NAME_WIDTH - 6);
  const row = STRIP + MARKS + GAP + (axis.kind === 'epochs' ? NUMBERS : 0);
  const head = axis.kind === 'entries' ? HEAD : 3;
  const leader = leaderOf(picture);
  return (
    <div class="raft-logs" ref={element}>
      <svg width={width} height={row * picture.servers.length + head} aria-hidden="true">
        {axis.kind === 'entries' && <Numbers picture={picture} axis={axis} />}
        {picture.servers.map((server, i) => (
          <g key={server.id} transform={`translate(0 ${i * row + head})`}>
            <text class="raft-row-name" x="0" y={STRIP / 2 + 5}>
              {`${server.name.slice(0, 6)} ${SIGNS[server.role]}`}
            </text>
            <g transform={`translate(${NAME_WIDTH} 0)`}>
              <Log server={server} picture={picture} axis={axis} />
              <Known axis={axis} follower={leader?.followers?.find(({ id }) => id === server.id)} />
            </g>
          </g>
        ))}
      </svg>
    </div>
  );
}

/** Returns the leader with the highest term, because a deposed leader may still claim to lead. */
function leaderOf({ servers }: RaftPicture): ServerPicture | undefined {
  const leaders = servers.filter(({ role }) => role === 'leader');
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0];
}

function Log({
  server: { log, role },
  picture,
  axis,
}: {
  readonly server: ServerPicture;
  readonly picture: RaftPicture;
  readonly axis: Axis;
}): JSX.Element {
  if (log === undefined || log.end === log.start) {
    return (
      <text class="raft-numbers" x="0" y={STRIP / 2 + 4}>
        {log === undefined ? 'unknown' : 'empty'}
      </text>
    );
  }
  const commit = log.commit === undefined ? undefined : axis.x(log.commit);
  return (
    <g class={role === 'stopped' ? 'raft-log raft-log-stopped' : 'raft-log'}>
      <line class="raft-ground" x1="0" x2={round(axis.x(log.end))} y1={STRIP} y2={STRIP} />
      {axis.kind === 'entries' ? (
        <Entries log={log} axis={axis} />
      ) : (
        <Epochs log={log} picture={picture} axis={axis} />
      )}
      {commit !== undefined && log.commit! > axis.first && (
        <path class="raft-commit" d={`M ${round(commit)} -3 v ${STRIP + 6}`} />
      )}
    </g>
  );
}

function Numbers({ picture, axis }: { picture: RaftPicture; axis: Axis }): JSX.Element {
  const end = Math.max(0, ...picture.servers.map(({ log }) => log?.end ?? 0));
  const width = axis.x(axis.first + 1);
  const places = Array.from({ length: Math.max(0, end - axis.first) }, (_, i) => axis.first + i);
  return (
    <g class="raft-entry" transform={`translate(${NAME_WIDTH} 0)`}>
      {places.map((place) => (
        <text key={place} class="raft-numbers" x={axis.x(place) + width / 2} y="10">
          {place + 1}
        </text>
      ))}
    </g>
  );
}

function Entries({ log, axis }: { readonly log: LogPicture; readonly axis: Axis }): JSX.Element {
  const width = axis.x(axis.first + 1);
  const skipped = Math.max(0, axis.first - log.start);
  return (
    <>
      {(log.entries ?? []).slice(skipped).map(({ term, label }, i) => {
        const place = log.start + skipped + i;
        const isCommitted = place < (log.commit ?? 0);
        return (
          <g
            key={place}
            class={`raft-entry ${termClass(term)} ${isCommitted ? 'raft-committed' : ''}`}
            transform={`translate(${axis.x(place)} 0)`}
          >
            <rect x="1.5" y="1" width={width - 3} height={STRIP - 2} rx="3" />
            <text class="raft-entry-term" x={width / 2} y="13">
              {term}
            </text>
            <text class="raft-entry-label" x={width / 2} y="25">
              {fitting(label, width)}
            </text>
          </g>
        );
      })}
    </>
  );
}

function Epochs({
  log,
  picture,
  axis,
}: {
  readonly log: LogPicture;
  readonly picture: RaftPicture;
  readonly axis: Axis;
}): JSX.Element {
  const logs = picture.servers.flatMap((server) => (server.log === undefined ? [] : [server.log]));
  const commit = log.commit === undefined ? '' : `, committed ${showCount(log.commit)}`;
  return (
    <>
      {stretchesOf(log, logs)
        .flatMap((stretch) => splitAt(stretch, log.commit ?? 0))
        .map((stretch) => (
          <Epoch
            key={stretch.from}
            {...stretch}
            x={axis.x(stretch.from)}
            end={axis.x(stretch.to)}
          />
        ))}
      <text class="raft-numbers" x="0" y={STRIP + MARKS + 9}>
        {`${showCount(log.start)} – ${showCount(log.end)}${commit}`}
      </text>
    </>
  );
}

const LETTER_WIDTH = 5.6;

function fitting(label: string, width: number): string {
  const shown = label.slice(0, 4);
  return shown.length * LETTER_WIDTH < width - 3 ? shown : '';
}

type Part = Stretch & { readonly isCommitted: boolean };

function splitAt(stretch: Stretch, commit: number): Part[] {
  const { from, to } = stretch;
  if (commit <= from) return [{ ...stretch, isCommitted: false }];
  if (commit >= to) return [{ ...stretch, isCommitted: true }];
  return [
    { ...stretch, to: commit, isCommitted: true },
    { ...stretch, from: commit, isCommitted: false },
  ];
}

function Epoch({ x, end, term, isCommitted }: Part & { x: number; end: number }): JSX.Element {
  const text = term === undefined ? '…' : `${term}`;
  return (
    <g class={`raft-entry ${termClass(term)} ${isCommitted ? 'raft-committed' : ''}`}>
      <rect x={round(x + 0.5)} y="4" width={round(Math.max(1, end - x - 1))} height="22" />
      {end - x > 7 * text.length + 4 && (
        <text class="raft-entry-term" x={round((x + end) / 2)} y="19">
          {text}
        </text>
      )}
    </g>
  );
}

/** The leader's view of a follower: the line ends at matchIndex, and the arrow marks nextIndex. */
function Known({
  follower,
  axis,
}: {
  readonly follower: FollowerPicture | undefined;
  readonly axis: Axis;
}): JSX.Element | null {
  if (follower === undefined) return null;
  const match = round(axis.x(follower.match));
  const next = round(axis.x(follower.next));
  const y = STRIP + 7;
  return (
    <g>
      <path class="raft-match" d={`M 0 ${y} H ${match}`} />
      <circle class="raft-match" cx={match} cy={y} r="2.5" />
      <path class="raft-next" d={`M ${next + 3} ${y - 4.5} l 7 4.5 l -7 4.5 z`} />
    </g>
  );
}
