/**
 * A real cluster and a headless Chromium showing its console, for test/e2e/console and the manual's
 * screenshots.
 */
import axe from 'axe-core';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { expect } from 'vitest';
import { bundleConsole } from '../../config/tooling/build/bundle-console.mjs';
import { type ClusterOptions, startCluster, type TestCluster } from '../../src/testing/index.ts';
import { chromiumPath } from './chromium.ts';
import { WAIT_MS_MAX } from './time-limits.ts';

const NARROW = { width: 360, height: 740 };
const WIDE = { width: 1440, height: 900 };

export interface OpenOptions extends BrowserContextOptions {
  /** A broker's URL, as `ws://host:port`. Defaults to the first broker of the shared cluster. */
  readonly url?: string;
}

export class ConsoleRig {
  /**
   * All tests share this cluster, so each test uses its own topics and groups. A test that kills
   * brokers starts a separate cluster.
   */
  readonly cluster: TestCluster;
  private readonly browser: Browser;
  private readonly errors = new WeakMap<Page, string[]>();

  private constructor(cluster: TestCluster, browser: Browser) {
    this.cluster = cluster;
    this.browser = browser;
  }

  static async start(clusterOptions: ClusterOptions = {}): Promise<ConsoleRig> {
    await bundleConsole('dist');
    const cluster = await startCluster(clusterOptions);
    const options = { executablePath: chromiumPath!, args: ['--no-sandbox'] };
    return new ConsoleRig(cluster, await chromium.launch(options));
  }

  /** Opens a console page, such as `/topics/orders`, 1,440 px wide in the light theme. */
  async open(address: string, { url, ...options }: OpenOptions = {}): Promise<Page> {
    const context = await this.browser.newContext({ viewport: WIDE, ...options });
    context.setDefaultTimeout(WAIT_MS_MAX);
    const page = await context.newPage();
    const errors: string[] = [];
    this.errors.set(page, errors);
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('console', (message) => {
      if (message.type() === 'error') errors.push(message.text());
    });
    await page.goto(`${(url ?? this.cluster.url).replace('ws:', 'http:')}/#${address}`);
    return page;
  }

  /**
   * Fails if the page had an error, has an accessibility violation, or scrolls horizontally at 360
   * or 1,440 px.
   */
  async check(page: Page): Promise<void> {
    await page.evaluate(axe.source);
    for (const viewport of [NARROW, WIDE]) {
      await page.setViewportSize(viewport);
      const { violations, overflow } = await page.evaluate(async () => {
        const page = globalThis as unknown as PageGlobals;
        const { violations: found } = await page.axe.run();
        const overflowNow = (): number => {
          const { scrollWidth, clientWidth } = page.document.documentElement;
          return Math.max(0, scrollWidth - clientWidth);
        };
        // Wait for any horizontal overflow to go away. After the viewport changes, charts take a
        // few animation frames to resize.
        for (let frames = 0; overflowNow() > 0 && frames < 100; frames += 1) {
          await new Promise((resolve) => page.requestAnimationFrame(resolve));
        }
        return {
          violations: found.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
          overflow: overflowNow(),
        };
      });
      expect({ width: viewport.width, violations, overflow }).toEqual({
        width: viewport.width,
        violations: [],
        overflow: 0,
      });
    }
    expect(this.errorsOf(page)).toEqual([]);
  }

  errorsOf(page: Page): readonly string[] {
    return this.errors.get(page)!;
  }

  /**
   * Returns the URL, errors and text of every open page. This helps to debug a test that timed out,
   * because the timeout error does not say what the page showed.
   */
  async describePages(): Promise<string> {
    const pages = this.browser.contexts().flatMap((context) => context.pages());
    const descriptions = pages.map(async (page) => {
      const text = await page.innerText('body', { timeout: 10_000 }).catch(String);
      return [page.url(), ...(this.errors.get(page) ?? []), text.slice(0, 2000)]
        .join('\n')
        .replaceAll(/\n+/g, ' | ');
    });
    return (await Promise.all(descriptions)).join('\n');
  }

  /** Closes all open pages, so that they do not keep rendering during later tests. */
  async closePages(): Promise<void> {
    await Promise.all(this.browser.contexts().map((context) => context.close()));
  }

  async stop(): Promise<void> {
    await this.browser.close();
    await this.cluster[Symbol.asyncDispose]();
  }
}

interface PageGlobals {
  readonly axe: typeof axe;
  readonly document: {
    readonly documentElement: { readonly scrollWidth: number; readonly clientWidth: number };
  };
  requestAnimationFrame(drawn: (atMs: number) => void): number;
}
