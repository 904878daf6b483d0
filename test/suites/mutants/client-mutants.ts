/** Mutants of the client. */
import type { Finder, Mutants } from './mutant.ts';

const sim = (file: string, title: string): Finder => ({
  kind: 'tests',
  file: `sim/client/${file}.test.ts`,
  title,
});

export const CLIENT_MUTANTS: Mutants = {
  'invalid-record-passes-batch': {
    what: 'runBatch moves an invalid record although the call before it has failed',
    faults: ['skipped-record'],
    edits: [
      {
        file: 'client/topic/batch-handler.ts',
        search: '} catch (error) {\n        if (!(await this.flush())) return false;',
        replace: '} catch (error) {\n        await this.flush();',
      },
    ],
    finders: [sim('typed-consumer', 'runBatch commits no failed call')],
  },
  'batch-ignores-pause': {
    what: 'runBatch goes on passing single records after the consumer was paused',
    faults: ['unwanted-call'],
    edits: [
      {
        file: 'client/topic/batch-handler.ts',
        search: 'if (worker.isStale || host.isPaused(worker.tp)) return false;',
        replace: '',
      },
    ],
    finders: [sim('typed-consumer', 'runBatch passes single records in ordinary turns')],
  },
  'revoked-record-parked': {
    what: 'a record becomes a dead letter because its handler failed during a shutdown',
    faults: ['unwanted-call'],
    edits: [
      {
        file: 'client/consumer/record-invoker.ts',
        search: 'if (worker.isRevoked || (call.isAborted',
        replace: 'if ((call.isAborted',
      },
    ],
    finders: [sim('typed-consumer', 'while the consumer stops makes no dead letter')],
  },
  'parent-keeps-resource': {
    what: 'a Kafka object keeps everything that its topic objects have closed',
    faults: ['client-leak'],
    edits: [{ file: 'client/lifecycle.ts', search: 'this.parent?.delete(resource);', replace: '' }],
    finders: [sim('topic-objects', 'a topic object for each send')],
  },
  'epoch-of-first-batch': {
    what: "a commit has the leader epoch of a turn's first batch, so it looks like a truncation",
    faults: ['lost-commit'],
    edits: [
      {
        file: 'client/consumer/message-cursor.ts',
        search: 'this.leaderEpoch = leaderEpochAt(bytes);',
        replace: 'if (this.opened === 1) this.leaderEpoch = leaderEpochAt(bytes);',
      },
    ],
    finders: [
      { kind: 'tests', file: 'unit/client/consumer/kafka-batch.test.ts', title: "its own batch's" },
    ],
  },
  'unlisted-address-trusted': {
    what: 'a client accepts any cluster at an address that it discovered',
    faults: ['other-cluster'],
    edits: [
      {
        file: 'client/cluster/dialer.ts',
        search: 'isListed && mayMove;',
        replace: 'mayMove;',
      },
    ],
    finders: [sim('other-cluster', 'neither writes, reads nor deletes there')],
  },
  'fallback-left-for-other-cluster': {
    what: 'a client leaves a fallback at once for a listed address that now leads to another cluster',
    faults: ['other-cluster'],
    edits: [
      { file: 'client/cluster/dialer.ts', search: 'isListed && mayMove;', replace: 'isListed;' },
    ],
    finders: [sim('other-cluster', 'stays on a fallback that works')],
  },
  'fallback-kept-in-old-cluster': {
    what: 'a client stays on a fallback for good after its listed address has moved to a new cluster',
    faults: ['other-cluster'],
    edits: [
      {
        file: 'client/cluster/broker-mover.ts',
        search: 'urls, mayMove, reuses',
        replace: 'urls, reuses',
      },
    ],
    finders: [sim('other-cluster', 'leaves a fallback within a minute')],
  },
  'command-in-other-cluster': {
    what: 'a command such as bench accepts any cluster at an advertised address',
    faults: ['other-cluster'],
    edits: [
      {
        file: 'cli/connect/cluster-client.ts',
        search: 'isNamed(url) ? undefined : this.clusterId',
        replace: 'undefined',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/cli/doctor-addresses.test.ts',
        title: 'only if it leads to the same cluster',
      },
    ],
  },
  'leaders-of-old-cluster': {
    what: 'a client keeps its connections to the leaders of a cluster that it has left',
    faults: ['other-cluster'],
    edits: [
      {
        file: 'client/cluster/main-connection.ts',
        search: '    void this.routes?.close();\n    this.routes = this.createRoutes(signal);\n',
        replace: '',
      },
    ],
    finders: [sim('other-cluster', 'leaves the old leaders')],
  },
  'backlog-in-other-cluster': {
    what: 'a backlog uses a second connection that leads to another cluster',
    faults: ['other-cluster'],
    edits: [
      {
        file: 'client/topic/backlog-connections.ts',
        search: 'hello.clusterId !== shared.clusterId',
        replace: 'false',
      },
    ],
    finders: [sim('other-cluster', 'for the backlog of a topic')],
  },
  'heartbeats-in-other-cluster': {
    what: 'heartbeats and commits use a second connection that leads to another cluster',
    faults: ['other-cluster'],
    edits: [
      {
        file: 'client/cluster/control-connection.ts',
        search: ' && own.clusterId === main.clusterId',
        replace: '',
      },
    ],
    finders: [sim('other-cluster', 'for the heartbeats of a consumer')],
  },
};
