/**
 * Identifies the inter-broker frames that contain only Raft messages. The simulator is allowed to
 * drop, duplicate or delay only these frames.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { splitFrame } from '../../protocol/peer-frame.ts';

/**
 * True if the frame contains only Raft messages, which tolerate loss, duplication and delay.
 * Everything else between brokers relies on the connection being an ordered stream: idle heartbeats
 * are numbered and answered in order, leadership announcements replace each other, and requests are
 * executed once.
 */
export function isRaftFrame(frame: Uint8Array): boolean {
  try {
    const { messages, leadership, beats, beatAnswer, requests, responses, places } =
      splitFrame(frame).header;
    const others = leadership.length + requests.length + responses.length + places.length;
    return messages.length > 0 && others === 0 && !beats && !beatAnswer;
  } catch (error) {
    // A frame that cannot be parsed does not use the inter-broker protocol, so it contains no Raft
    // messages.
    if (error instanceof MalformedBytes) return false;
    throw error;
  }
}
