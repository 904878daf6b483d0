/**
 * Sends a call to the coordinator of a share group. The call fails as soon as another coordinator
 * is elected. Without this, an unresponsive coordinator would hold up all of the group's
 * acknowledgements until the call timed out.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import {
  decodeAnswer,
  encodeCall,
  type CoordinatorAnswer,
  type CoordinatorCall,
} from '../groups/state/share/coordinator-rpc-codec.ts';
import type { GroupRouter } from '../groups/group-router.ts';

export interface CoordinatorAccess {
  /** Sends the call to the group's coordinator, forwarding it if that is another broker. */
  anywhere(this: void, groupId: string, call: CoordinatorCall): Promise<CoordinatorAnswer>;
  here(this: void, groupId: string, call: CoordinatorCall): Promise<CoordinatorAnswer>;
}

const CHECK_INTERVAL_MS = 100;

export function coordinatorAccess(groups: GroupRouter, clock: Clock): CoordinatorAccess {
  return {
    here: async (groupId, call) =>
      decodeAnswer(
        (await groups.handle({ kind: 'share', groupId, call: encodeCall(call) })).answer,
      ),
    anywhere: async (groupId, call) => {
      let timer: Timer | undefined;
      const replaced = new Promise<never>((_, reject) => {
        let requested = groups.knownCoordinator(groupId);
        const check = (): void => {
          const now = groups.knownCoordinator(groupId);
          requested ??= now;
          if (now === undefined || now === requested)
            timer = clock.setTimer(CHECK_INTERVAL_MS, check);
          else reject(new BrokerError('NOT_COORDINATOR'));
        };
        check();
      });
      const request = { kind: 'share', groupId, call: encodeCall(call) } as const;
      try {
        const { answer } = await Promise.race([
          groups.route(request, { waitsForCoordinator: true }),
          replaced,
        ]);
        return decodeAnswer(answer);
      } finally {
        timer?.cancel();
      }
    },
  };
}
