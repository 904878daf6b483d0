/** The servers of a Raft group in a ring, and the messages between them. */
import type { JSX } from 'preact';
import type { MessagePicture, RaftPicture, ServerPicture } from './diagram-model.ts';
import { pressable, termClass } from './shared-svg-attributes.ts';
import { arc, trackOf, layOutRing, pointOfMessage, round, pathBetween, type Ring } from './ring.ts';
import { useWidth } from './use-element-width.ts';
import {
  roleLabel,
  SIGNS,
  voteLabel,
  describeMessage,
  describeServer,
} from './accessible-descriptions.ts';

export interface RingProps {
  readonly picture: RaftPicture;
  /**
   * If given, servers are buttons. `serverAction` describes what a click does, such as "stop" or
   * "start".
   */
  readonly onServer?: ((server: ServerPicture) => void) | undefined;
  readonly serverAction?: ((server: ServerPicture) => string) | undefined;
  /** Called when the user selects a message. If set, messages are rendered as buttons. */
  readonly onMessage?: ((message: MessagePicture) => void) | undefined;
  readonly messageAction?: string | undefined;
  /** Called when a line between servers is clicked. */
  readonly onLink?: ((a: number, b: number) => void) | undefined;
}

export function RingView(props: RingProps): JSX.Element {
  const { picture } = props;
  const [element, width] = useWidth<HTMLDivElement>(360);
  const ring = layOutRing(
    picture.servers.map(({ id }) => id),
    width,
  );
  return (
    <div class="raft-ring" ref={element}>
      <svg width={ring.width} height={ring.height} role="group" aria-label="Servers and messages">
        <Links picture={picture} ring={ring} onLink={props.onLink} />
        {picture.servers.map((server) => (
          <Server key={server.id} server={server} ring={ring} {...props} />
        ))}
        {/* Draw all paths first, so that none of them crosses a message's label. */}
        {picture.messages.map((message) => (
          <Way key={message.id} message={message} ring={ring} picture={picture} />
        ))}
        {picture.messages.map((message) => (
          <Message key={message.id} message={message} ring={ring} {...props} />
        ))}
      </svg>
    </div>
  );
}

function Links({
  picture,
  ring,
  onLink,
}: Pick<RingProps, 'picture' | 'onLink'> & { ring: Ring }): JSX.Element {
  const isCut = (a: number, b: number): boolean =>
    (picture.cuts ?? []).some((cut) => cut.includes(a) && cut.includes(b));
  const ids = picture.servers.map(({ id }) => id);
  const pairs = ids.flatMap((a, i) => ids.slice(i + 1).map((b) => [a, b] as const));
  return (
    <g aria-hidden="true">
      {pairs.map(([a, b]) => {
        const [from, to] = [ring.places.get(a)!, ring.places.get(b)!];
        const cut = isCut(a, b);
        const [x, y] = [round((from.x + to.x) / 2), round((from.y + to.y) / 2)];
        const line = { x1: round(from.x), y1: round(from.y), x2: round(to.x), y2: round(to.y) };
        return (
          <g
            key={`${a}-${b}`}
            class={`raft-link ${cut ? 'raft-cut' : ''} ${onLink === undefined ? '' : 'raft-handle'}`}
            onClick={onLink && (() => onLink(a, b))}
          >
            {onLink !== undefined && <line class="raft-grip" {...line} />}
            <line {...line} />
            {cut && <path d={`M ${x - 4} ${y - 4} l 8 8 m 0 -8 l -8 8`} />}
          </g>
        );
      })}
    </g>
  );
}

function Server({
  server,
  ring,
  picture,
  onServer,
  serverAction,
}: RingProps & { server: ServerPicture; ring: Ring }): JSX.Element {
  const place = ring.places.get(server.id)!;
  const { radius } = ring;
  const isCrowded = picture.servers.length > 7;
  const { x, y } = { x: round(place.x), y: round(place.y) };
  const words = describeServer(server, picture);
  const action = serverAction?.(server);
  const votes = [server.note, voteLabel(server, picture)].filter(Boolean).join(', ');
  const below = radius + 21;
  const above = -radius - (votes === '' ? 13 : 26);
  const term = server.term === undefined ? '' : `${isCrowded ? 'T' : 'term '}${server.term}`;
  return (
    <g class={`raft-server raft-${server.role} ${termClass(server.term)}`}>
      <g aria-hidden="true">
        {server.role === 'leader' && <circle class="raft-halo" cx={x} cy={y} r={radius + 6} />}
        <circle class="raft-body" cx={x} cy={y} r={radius} />
        <path class="raft-timer" d={arc({ x, y }, radius + 4, server.timer ?? 0)} />
        <text class="raft-name" x={x} y={y - 1}>
          {server.name.slice(0, 6)}
        </text>
        <text class="raft-term" x={x} y={y + 13}>
          {term}
        </text>
        <text class="raft-role" x={x} y={y + (place.isUpper ? above : below)}>
          {isCrowded && server.role === 'follower'
            ? ''
            : `${SIGNS[server.role]} ${roleLabel(server)}`.trim()}
        </text>
        <text class="raft-vote" x={x} y={y + (place.isUpper ? above : below) + 13}>
          {votes}
        </text>
      </g>
      <circle
        class="raft-press"
        cx={x}
        cy={y}
        r={radius + 6}
        {...pressable(onServer && (() => onServer(server)), label(words, action))}
      >
        <title>{label(words, action)}</title>
      </circle>
    </g>
  );
}

function label(words: string, action: string | undefined): string {
  return action === undefined ? words : `${words} Press to ${action}.`;
}

/** Draws the part of a message's path that it has yet to travel. */
function Way({
  message,
  ring,
  picture,
}: Pick<RingProps, 'picture'> & { message: MessagePicture; ring: Ring }): JSX.Element {
  const track = trackOf(picture.messages, message);
  const { x, y } = pointOfMessage(ring, message, track);
  const [, end] = pathBetween(ring, message.from, message.to, track);
  const lost = message.isLost === true ? 'raft-lost' : '';
  return (
    <line
      class={`raft-way ${termClass(message.term)} ${lost}`}
      x1={round(x)}
      y1={round(y)}
      x2={round(end.x)}
      y2={round(end.y)}
    />
  );
}

const WIDTH = 24;
const HEIGHT = 16;

function Message({
  message,
  ring,
  picture,
  onMessage,
  messageAction,
}: RingProps & { message: MessagePicture; ring: Ring }): JSX.Element {
  const track = trackOf(picture.messages, message);
  const { x, y } = pointOfMessage(ring, message, track);
  const words = `${describeMessage(message, picture)}.`;
  const classes = [
    'raft-message',
    termClass(message.term),
    message.isReply === true ? 'raft-reply' : 'raft-request',
    message.isLost === true ? 'raft-lost' : '',
  ];
  return (
    <g class={classes.join(' ')}>
      <g transform={`translate(${round(x)} ${round(y)})`}>
        <g aria-hidden="true">
          <rect x={-WIDTH / 2} y={-HEIGHT / 2} width={WIDTH} height={HEIGHT} rx={HEIGHT / 2} />
          <text y="4">{message.isLost === true ? '✕' : message.label.slice(0, 2)}</text>
        </g>
        <rect
          class="raft-press"
          x={-WIDTH / 2 - 4}
          y={-WIDTH / 2}
          width={WIDTH + 8}
          height={WIDTH}
          {...pressable(onMessage && (() => onMessage(message)), label(words, messageAction))}
        >
          <title>{label(words, messageAction)}</title>
        </rect>
      </g>
    </g>
  );
}
