// Goal: what `npm run suite -- properties` prints about a failure is enough to reproduce it. Method: a
// failing property in a vitest report, with the message that it throws.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { describeFailure, failuresIn } from '../../suites/properties/report.ts';

const FILE = 'test/unit/some.test.ts';

function reportOf(status: string, failureMessages: readonly string[]) {
  const assertionResults = [
    { status: 'passed', fullName: 'a thing is well' },
    { status, fullName: "a thing (in part) doesn't fail", failureMessages },
  ];
  return {
    numPassedTests: 1,
    testResults: [{ name: FILE, status, message: '', assertionResults }],
  };
}

it('a failed fast-check property test is reported with the commands that replay it from its seed', async () => {
  const property = fc.property(fc.nat(), (n) => expect(n).toBeLessThan(50));
  const thrown = await fc.assert(property, { seed: -17 }).catch(String);
  const [failure, ...others] = failuresIn(reportOf('failed', [thrown!]));
  expect(others).toEqual([]);
  expect(thrown).toContain(`PROPERTY_PATH=${failure?.path} `);
  const text = describeFailure(failure!, -17);
  const replay = `npm test -- ${FILE} -t 'a thing \\(in part\\) doesn'\\''t fail'`;
  expect(text).toContain(`PROPERTY_SEED=-17 ${replay}`);
  expect(text).toContain(`PROPERTY_SEED=-17 PROPERTY_PATH=${failure?.path} ${replay}`);
});

it('a failure outside a property check is reported with the seed, but without a fast-check path for replaying it', () => {
  expect(failuresIn(reportOf('passed', []))).toEqual([]);
  expect(failuresIn(reportOf('failed', ['Test timed out']))).toMatchObject([{ path: undefined }]);
  const broken = { name: FILE, status: 'failed', message: 'no such module', assertionResults: [] };
  const [failure] = failuresIn({ numPassedTests: 0, testResults: [broken] });
  expect(describeFailure(failure!, 3)).toMatch(/no such module[\s\S]*PROPERTY_SEED=3 npm test -- /);
});
