/**
 * One run of a scenario, stored tick by tick so that any moment can be shown. If the user rewinds
 * and takes an action (a "decision"), everything after it changes: the run restarts, replays all
 * decisions up to that moment, and continues from there.
 */
import type { Decision, DecisionAt } from './simulation-action-types.ts';
import { frameOf, pictureAt, type Frame } from './simulation-snapshot.ts';
import type { TimelineFrame, LogEvent, Timeline } from './playback-types.ts';
import type { Scenario } from './scenario.ts';
import { ScenarioScript } from './scenario-script.ts';
import { TutorialCluster } from './tutorial-cluster.ts';

interface Kept extends Frame {
  readonly hasMoved: boolean;
  readonly eventCount: number;
  readonly chapter: number | undefined;
}

/**
 * The tick rate at normal playback speed. At this rate, the leader sends one heartbeat per second.
 */
export const TICKS_PER_SECOND = 25;
/**
 * The maximum length of a run, which is ten minutes at normal playback speed. After that, the user
 * has to start over.
 */
const TICKS_MAX = 15_000;
const EVENTS_SHOWN = 8;

export class ScenarioRun implements Timeline {
  readonly ticksPerSecond = TICKS_PER_SECOND;
  readonly scenario: Scenario;
  /** The tick at which the user took over from the script. */
  changedAt: number | undefined;
  /**
   * The actions that the user has taken during this run. They are used to build a link that
   * reproduces the run.
   */
  own: readonly DecisionAt[] = [];
  private world: TutorialCluster;
  private script: ScenarioScript | undefined;
  private frames: Kept[] = [];
  private recentEvents: LogEvent[] = [];
  private decisions: DecisionAt[] = [];
  private readonly starts: number[] = [];

  constructor(scenario: Scenario) {
    this.scenario = scenario;
    this.world = new TutorialCluster(scenario.setup);
    this.script = new ScenarioScript(scenario.chapters);
    this.follow();
    while (!this.script.isOver && this.end < TICKS_MAX) this.advance();
  }

  get end(): number {
    return this.frames.length - 1;
  }

  get isFull(): boolean {
    return this.end >= TICKS_MAX;
  }

  clock(time: number): string {
    return `${(time / TICKS_PER_SECOND).toFixed(1)} s`;
  }

  /**
   * True if the scenario has no fixed end, because it has no script or because the user has
   * intervened.
   */
  get isOpen(): boolean {
    return this.changedAt !== undefined || this.scenario.chapters.length === 0;
  }

  extend(to: number): void {
    while (this.isOpen && this.end < Math.min(to, TICKS_MAX)) this.advance();
  }

  decide(time: number, decision: Decision): void {
    const at = Math.min(Math.floor(time), this.end);
    const before = this.decisions.filter((earlier) => earlier.at <= at);
    this.goBackTo(at, before);
    this.changedAt ??= at;
    this.changedAt = Math.min(this.changedAt, at);
    this.script = undefined;
    if (this.world.isGuided) this.take({ kind: 'release-timers' });
    this.own = [...this.own.filter((earlier) => earlier.at <= at), { at, decision }];
    this.take(decision);
    this.frames.pop();
    this.keep();
  }

  /** Replays the decisions of an earlier run, in order. */
  repeat(decisions: readonly DecisionAt[]): void {
    for (const { at, decision } of decisions) {
      this.extend(at);
      this.decide(at, decision);
    }
  }

  at(time: number): TimelineFrame {
    const frame = this.frames[Math.max(0, Math.min(Math.floor(time), this.end))]!;
    const { eventCount, chapter } = frame;
    const recentEvents = this.recentEvents.slice(
      Math.max(0, eventCount - EVENTS_SHOWN),
      eventCount,
    );
    return { picture: pictureAt(frame, time), recentEvents, chapter };
  }

  next(time: number): number {
    const from = Math.floor(time) + 1;
    const next = this.frames.findIndex((frame, at) => at >= from && frame.hasMoved);
    return next < 0 ? this.end : next;
  }

  previous(time: number): number {
    const until = Math.ceil(time);
    return Math.max(
      0,
      this.frames.findLastIndex((frame, at) => at < until && frame.hasMoved),
    );
  }

  get chapterStarts(): readonly number[] {
    return this.starts.filter((start) => start <= (this.changedAt ?? this.end));
  }

  private goBackTo(at: number, decisions: readonly DecisionAt[]): void {
    if (at === this.end) return;
    this.world = new TutorialCluster(this.scenario.setup);
    this.recentEvents = this.recentEvents.filter((recentEvents) => recentEvents.at <= at);
    this.frames = this.frames.slice(0, at + 1);
    this.decisions = [...decisions];
    for (let time = 0; time <= at; time += 1) {
      if (time > 0) this.world.advance();
      for (const { decision } of decisions.filter((one) => one.at === time)) {
        this.world.decide(decision);
      }
    }
    this.world.takeEvents();
  }

  private advance(): void {
    this.world.advance();
    this.follow();
  }

  private follow(): void {
    for (const decision of this.script?.follow(this.world) ?? []) this.take(decision);
    this.keep();
  }

  private take(decision: Decision): void {
    this.decisions.push({ at: this.world.time, decision });
    this.world.decide(decision);
  }

  private keep(): void {
    const chapter = this.script?.chapter;
    if (chapter !== undefined) this.starts[chapter] ??= this.world.time;
    const { sentences, hasMoved } = this.world.takeEvents();
    this.recentEvents.push(...sentences.map((sentence) => ({ at: this.world.time, sentence })));
    this.frames.push({
      ...frameOf(this.world),
      hasMoved,
      eventCount: this.recentEvents.length,
      chapter,
    });
  }
}
