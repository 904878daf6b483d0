/**
 * The entry point of the page that `flotilla sim open` serves. It plays a recording and needs no
 * broker.
 */
import { render } from 'preact';
import type { GroupRecording } from '../raft/recording.ts';
import { RecordingPlayer } from './raft-tutorial/raft-trace-player.tsx';

const answer = await fetch('recording.json');
const recording = (await answer.json()) as GroupRecording;
document.title = `${recording.name} · Flotilla`;
render(<RecordingPlayer of={recording} />, document.getElementById('console')!);
