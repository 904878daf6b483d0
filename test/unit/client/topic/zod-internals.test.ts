// Goal: zod gets a synchronous run only if no part of the schema can return a promise.
import { expect, it } from 'vitest';
import { z } from 'zod';
import { isSynchronous, type ZodNode } from '../../../../src/client/topic/zod-internals.ts';

const later = (): Promise<boolean> => Promise.resolve(true);
const check = (schema: z.ZodType): boolean => isSynchronous(schema as unknown as ZodNode);

const PLACES: ((inner: z.ZodType) => z.ZodType)[] = [
  (inner) => z.object({ a: z.object({ b: inner.optional() }) }),
  (inner) => z.array(inner.nullable()).min(1),
  (inner) => z.record(z.string(), inner),
  (inner) => z.union([z.literal(1), inner.default('a')]),
  (inner) => z.object({}).catchall(inner),
];

it.each(PLACES)('finds code of the application at any depth (%#)', (wrap) => {
  const plain = [z.number().int().gte(0), z.email(), z.string().trim().max(9), z.enum(['a'])];
  const text = z.string();
  const others = [
    text.refine(later),
    text.superRefine(async () => void (await later())),
    text.transform(later),
    z.lazy(() => text),
    z.stringFormat('known', later),
    text.check(z.stringFormat('known', later)),
  ];
  expect(plain.map((inner) => check(wrap(inner)))).not.toContain(false);
  expect(others.map((inner) => check(wrap(inner)))).not.toContain(true);
});

it('ends on a recursive schema', () => {
  const tree = z.object({
    get children() {
      return z.array(tree);
    },
  });
  expect(check(tree)).toBe(true);
});
