/**
 * Computes the pixel positions for the Raft diagram, which shows the servers in a circle and the
 * messages that travel between them.
 */
import type { MessagePicture } from './diagram-model.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Ring {
  readonly width: number;
  readonly height: number;
  /** The radius in pixels of the circle that represents one server. */
  readonly radius: number;
  readonly places: ReadonlyMap<number, ServerPosition>;
}

export interface ServerPosition extends Point {
  /** True if the label goes above the server, which keeps the middle free for messages. */
  readonly isUpper: boolean;
}

const WIDTH_MAX = 460;
/** Space for the role labels next to the outermost servers. */
const SIDE = 46;
/** Space for two lines of text outside the ring, above or below a server. */
const TEXT = 72;
/**
 * How many pixels a message is shifted to the right of its direction of travel, so that requests
 * and responses do not overlap.
 */
const SIDE_OFFSET_PX = 9;

export function layOutRing(ids: readonly number[], available: number): Ring {
  const width = Math.min(Math.max(available, 240), WIDTH_MAX);
  const count = ids.length;
  const radius = count <= 5 ? 28 : count <= 7 ? 25 : 22;
  const reach = count === 1 ? 0 : Math.min(width / 2 - SIDE, 150);
  const points = ids.map((_, i) => onCircle(reach, turnOf(i, count)));
  const highest = Math.min(0, ...points.map(({ y }) => y));
  const lowest = Math.max(0, ...points.map(({ y }) => y));
  const places = new Map(
    ids.map((id, i) => {
      const { x, y } = points[i]!;
      return [id, { x: width / 2 + x, y: TEXT - highest + y, isUpper: y < -1 }];
    }),
  );
  return { width, height: TEXT + lowest - highest + TEXT, radius, places };
}

/**
 * Returns a server's angle on the ring, as a fraction of a full circle. The first server is at the
 * top, unless there are exactly two servers, which are placed side by side.
 */
function turnOf(index: number, count: number): number {
  return (count === 2 ? 0.75 : 0) + index / count;
}

function onCircle(reach: number, turn: number): Point {
  const angle = turn * 2 * Math.PI;
  return { x: Math.sin(angle) * reach, y: -Math.cos(angle) * reach };
}

/**
 * Returns the line that a message follows from the edge of one server to the edge of the other. The
 * line is shifted sideways according to its direction and to `track`, so that messages do not
 * overlap.
 */
export function pathBetween(
  ring: Ring,
  from: number,
  to: number,
  track = 0,
): readonly [Point, Point] {
  const a = ring.places.get(from) ?? { x: 0, y: 0 };
  const b = ring.places.get(to) ?? { x: 0, y: 0 };
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const unit = { x: (b.x - a.x) / length, y: (b.y - a.y) / length };
  const aside = SIDE_OFFSET_PX * (1 + 2 * track);
  const shift = { x: -unit.y * aside, y: unit.x * aside };
  const edge = Math.min(ring.radius + 10, length / 2);
  return [
    { x: a.x + unit.x * edge + shift.x, y: a.y + unit.y * edge + shift.y },
    { x: b.x - unit.x * edge + shift.x, y: b.y - unit.y * edge + shift.y },
  ];
}

/**
 * Returns a message's current position. `track` is usually 0, and higher values shift the message
 * sideways so that messages that were sent together do not overlap.
 */
export function pointOfMessage(ring: Ring, message: MessagePicture, track = 0): Point {
  const [start, end] = pathBetween(ring, message.from, message.to, track);
  const share = Math.min(Math.max(message.share, 0), 1);
  return { x: start.x + (end.x - start.x) * share, y: start.y + (end.y - start.y) * share };
}

/**
 * Two messages on the same path overlap in the diagram if they are less than 10% of the path's
 * length apart.
 */
const TOGETHER = 0.1;

/** Returns the number of earlier messages in the diagram that `message` would overlap. */
export function trackOf(messages: readonly MessagePicture[], message: MessagePicture): number {
  const { id, from, to, share } = message;
  return messages.filter(
    (other) =>
      other.id < id &&
      other.from === from &&
      other.to === to &&
      Math.abs(other.share - share) < TOGETHER,
  ).length;
}

/**
 * The SVG path of an arc that starts at the top and runs clockwise. `share` is the fraction of the
 * circle to draw, from 0 (nothing) to 1 (the full circle).
 */
export function arc(centre: Point, radius: number, share: number): string {
  if (!(share > 0)) return '';
  const top = `${round(centre.x)} ${round(centre.y - radius)}`;
  const way = `A ${radius} ${radius} 0`;
  if (share >= 0.999) {
    return `M ${top} ${way} 0 1 ${round(centre.x)} ${round(centre.y + radius)} ${way} 0 1 ${top}`;
  }
  const { x, y } = onCircle(radius, share);
  const end = `${round(centre.x + x)} ${round(centre.y + y)}`;
  return `M ${top} ${way} ${share > 0.5 ? 1 : 0} 1 ${end}`;
}

export function round(value: number): number {
  return Math.round(value * 10) / 10;
}
