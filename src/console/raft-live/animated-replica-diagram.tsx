/**
 * The circular diagram of the replicas, with animated messages. With `prefers-reduced-motion` the
 * messages are omitted, but the page also lists them in a table.
 */
import { useSignal } from '@preact/signals';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import type { RaftGroup } from '../../api/views/raft-group.ts';
import type { MessagePicture } from '../raft-diagram/diagram-model.ts';
import { RingView } from '../raft-diagram/ring-view.tsx';
import { MessageAnimation } from './message-animation.ts';
import { pictureOfGroup } from './live-diagram.ts';

export function LiveRing({ group }: { readonly group: RaftGroup }) {
  const flights = useMemo(() => new MessageAnimation(), []);
  const messages = useSignal<readonly MessagePicture[]>([]);
  useLayoutEffect(() => {
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) return undefined;
    flights.add(group.messages, performance.now());
    let frame = requestAnimationFrame(function fly(nowMs) {
      messages.value = flights.at(nowMs);
      if (!flights.isEmpty) frame = requestAnimationFrame(fly);
    });
    return () => cancelAnimationFrame(frame);
  }, [group, flights, messages]);
  return <RingView picture={pictureOfGroup(group, messages.value)} />;
}
