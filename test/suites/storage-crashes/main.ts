/**
 * Tests that the storage layer recovers from simulated crashes, disk faults and corruption. Each
 * resulting disk state is called an image. If recovery from an image goes wrong, the program prints
 * a line that begins with VIOLATION and exits with code 1.
 *
 * Usage: `npm run suite -- storage-crashes [SUBJECT...] [--images N] [--seed S]`
 */
import { installNatives } from '../../../src/nodejs/natives.ts';
import { commandLine } from '../../support/command-line.ts';
import { Figures, Violation, type Subject } from './statistics.ts';
import { SUBJECTS } from './subjects.ts';

const { values, positionals } = commandLine({
  usage: `npm run suite -- storage-crashes [SUBJECT...] [--images N] [--seed S]

  --images N  crash images, faults and damages in all (default 10000)
  --seed S    of the first life (default 1)

Subjects: ${Object.keys(SUBJECTS).join(', ')}`,
  takesNames: true,
  options: {
    images: { type: 'string', default: '10000' },
    seed: { type: 'string', default: '1' },
  },
});

const imagesInAll = Number(values.images);
const firstSeed = Number(values.seed);

/** Runs seed after seed until enough images have been checked. */
async function look(name: string, subject: Subject, imagesMax: number): Promise<Figures> {
  const figures = new Figures(imagesMax);
  for (let seed = firstSeed; !figures.isEnough; seed += 1) {
    try {
      await subject.live(seed, figures);
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      const again = `npm run suite -- storage-crashes ${name} --seed ${seed} --images 1`;
      console.log(`VIOLATION after ${figures.images} images: ${error.message}; again: ${again}`);
      throw error;
    }
  }
  return figures;
}

async function main(): Promise<number> {
  installNatives();
  const all = positionals.length === 0 || positionals[0] === 'all';
  const names = all ? Object.keys(SUBJECTS) : positionals;
  const unknown = names.find((name) => SUBJECTS[name] === undefined);
  if (unknown !== undefined) {
    console.error(`There is no "${unknown}". Choose from: ${Object.keys(SUBJECTS).join(', ')}.`);
    return 1;
  }
  if (!(imagesInAll > 0) || !Number.isSafeInteger(firstSeed)) {
    console.error('--images takes a number above 0, --seed an integer; for instance --images 300.');
    return 1;
  }
  const shares = names.reduce((sum, name) => sum + SUBJECTS[name]!.share, 0);
  let images = 0;
  let recoveries = 0;
  for (const name of names) {
    const subject = SUBJECTS[name]!;
    const imagesMax = Math.ceil((imagesInAll * subject.share) / shares);
    const figures = await look(name, subject, imagesMax);
    images += figures.images;
    recoveries += figures.recoveries;
    console.log(
      `${name} (${subject.what}): ${figures.images} images, ${figures.recoveries} recoveries`,
    );
    for (const line of figures.lines()) console.log(`  ${line}`);
  }
  const { user, system } = process.cpuUsage();
  const cpuSeconds = (user + system) / 1e6;
  console.log(
    `${images} images, ${recoveries} recoveries, 0 violations; ` +
      `${cpuSeconds.toFixed(1)} s of CPU, ${Math.round(images / cpuSeconds)} images/s`,
  );
  return 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof Violation)) throw error;
  console.error(error.cause instanceof Error ? error.cause.stack : error.stack);
  process.exitCode = 1;
}
