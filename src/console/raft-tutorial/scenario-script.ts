/**
 * Plays a scenario of the Raft tutorial, one chapter after another. After each tick of the
 * simulated cluster, it returns the scripted actions (`Decision`) that the current chapter wants to
 * apply.
 */
import type { Decision } from './simulation-action-types.ts';
import type { Chapter } from './scenario.ts';
import type { TutorialCluster } from './tutorial-cluster.ts';

const REST_TICKS = 20;

export class ScenarioScript {
  /** The current chapter. Undefined if the scenario has no chapters. */
  chapter: number | undefined;
  isOver: boolean;
  private readonly chapters: readonly Chapter[];
  private isBegun = false;
  private overSince: number | undefined;

  constructor(chapters: readonly Chapter[]) {
    this.chapters = chapters;
    this.chapter = chapters.length === 0 ? undefined : 0;
    this.isOver = chapters.length === 0;
  }

  follow(world: TutorialCluster): readonly Decision[] {
    const chapter = this.chapters[this.chapter ?? -1];
    if (chapter === undefined || this.isOver) return [];
    if (!this.isBegun) {
      this.isBegun = true;
      return chapter.begin?.(world) ?? [];
    }
    if (this.overSince === undefined && chapter.isOver(world)) this.overSince = world.time;
    const isRested = world.time - (this.overSince ?? Infinity) >= (chapter.rest ?? REST_TICKS);
    if (!isRested) return chapter.during?.(world) ?? [];
    this.overSince = undefined;
    this.isBegun = false;
    this.isOver = this.chapter === this.chapters.length - 1;
    if (!this.isOver) this.chapter! += 1;
    return this.follow(world);
  }
}
