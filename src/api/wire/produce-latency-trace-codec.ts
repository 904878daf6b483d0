/**
 * Converts a ProduceTrace to and from its flotilla.proto message. Both use the same names and
 * units, and absent fields are omitted.
 */
import type { ProduceTrace } from '../../model/produce-latency-trace.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';

type Wire = flotilla.v1.ProduceTrace.$Properties;

export function traceToWire(trace: ProduceTrace): Wire {
  return { ...trace, replicas: [...trace.replicas] };
}

export function traceFromWire({ replicas, forwarded, ...rest }: Wire): ProduceTrace {
  return {
    ...rest,
    replicas: (replicas ?? []).map((replica) => ({ ...replica })),
    ...(forwarded && { forwarded: { ...forwarded } }),
  } as unknown as ProduceTrace;
}
