/**
 * All broker settings, in documentation order. A setting that Kafka also has keeps Kafka's name.
 * Flotilla's own names follow Kafka's convention of ending with the unit.
 */
import { z } from 'zod';
import { GROUP_KIND_SETTINGS } from './group-settings.ts';
import { LOG_SETTINGS } from './log-settings.ts';
import { SECURITY_SETTINGS } from './security-settings.ts';
import type { Setting } from './setting.ts';

const INT32_MAX = 0x7fff_ffff;

const text = z.string().min(1);
const port = z.int().min(0).max(65_535);
const milliseconds = z.int().min(1).max(INT32_MAX);
/** For durations that are int64 in Kafka. */
const longMilliseconds = z.int().min(0);
/** -1 means no limit. */
const unlimited = z.int().min(-1);
/** The value that Kafka writes for "no limit". */
const NO_LIMIT = 2_147_483_647;
const bytes = z.int().min(1).max(INT32_MAX);

const KIB = 1024;
const MIB = 1024 * KIB;
const DAY_MS = 24 * 60 * 60 * 1000;

export const SETTINGS = {
  'node.id': {
    schema: z.int().min(0).max(INT32_MAX),
    default: undefined,
    doc: 'The node id of this broker. The formatted data directory contains it; if it is also set here, both must match.',
  },
  'broker.rack': {
    schema: text.max(255),
    default: undefined,
    doc: 'The rack, room or availability zone of this broker: whatever fails together. The replicas of a partition go to different racks, as far as there are racks.',
  },
  'data.dir': {
    schema: text,
    default: './flotilla-data',
    doc: 'The directory where this broker stores all its data. Format it once with `npx flotilla broker format`.',
  },

  'http.host': {
    schema: text,
    default: '127.0.0.1',
    doc: 'The address of the listener for WebSocket and HTTP. Any address other than loopback requires that clients authenticate, or `allow.unauthenticated`.',
  },
  'http.port': {
    schema: port,
    default: 8080,
    doc: 'The port of the listener for WebSocket and HTTP. 0 picks a free port.',
  },
  'peer.host': {
    schema: text,
    default: '127.0.0.1',
    doc: 'The address of the listener for the other brokers. Any address other than loopback requires `peer.ssl: required` or `allow.unauthenticated`.',
  },
  'peer.port': {
    schema: port,
    default: 9090,
    doc: 'The port of the listener for the other brokers, as given in `--voters`.',
  },
  'peer.ssl': {
    schema: z.enum(['off', 'accept', 'required']),
    default: 'off',
    doc: 'Whether brokers talk to each other over mutual TLS. `accept` also talks to brokers without it: to change a running cluster, restart its brokers one by one with `accept`, and then one by one with `required`. The certificate of each broker must come from `ssl.ca.location`, be made for servers and clients (extended key usage), and name the host at which the other brokers reach it.',
  },
  'peer.ssl.names': {
    schema: z.array(text),
    default: [],
    doc: 'What the certificate of a broker must name one of: hosts, or `*.brokers.example.org` for all below it. Without this, it must name a host at which this broker knows a broker of the cluster. Other certificates of the same authority cannot stand for a broker.',
  },
  'kafka.host': {
    schema: text,
    default: '127.0.0.1',
    doc: 'The address of the listener for Kafka clients. Any address other than loopback requires that clients authenticate, or `allow.unauthenticated`.',
  },
  'kafka.port': {
    schema: port,
    default: undefined,
    doc: 'The port of the listener for Kafka clients, usually 9092. 0 picks a free port. If it is not set, the broker does not listen for Kafka clients over TCP.',
  },
  listeners: {
    schema: z.array(z.string()),
    default: [],
    doc: 'Several listeners for Kafka clients, instead of `kafka.host` and `kafka.port`, each written as `NAME://HOST:PORT`: `INTERNAL://0.0.0.0:9092,EXTERNAL://0.0.0.0:9094`. A client gets the address that each broker advertises for the listener it connected to. You choose the names. A listener without a host binds to every address of the machine.',
  },
  'http.listeners': {
    schema: z.array(z.string()),
    default: [],
    doc: 'Several listeners for WebSocket and HTTP, instead of `http.host` and `http.port`, written like `listeners`.',
  },
  'listener.security.protocol.map': {
    schema: z.array(z.string()),
    default: [],
    doc: 'What protects each listener, for Kafka clients as well as for WebSocket and HTTP: `EXTERNAL:SASL_SSL,INTERNAL:PLAINTEXT`. The protocols are PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL. A listener that is named after a protocol has it; any other has PLAINTEXT unless it is listed here. A listener that other machines reach, with SSL, TLS or SASL in its name, has to be a protocol or be listed. A name here that is no listener, but one letter away from an open one, is refused as misspelt.',
  },
  'advertised.listeners': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The addresses that Kafka clients get instead of the addresses that the listeners bind to. Use `EXTERNAL://broker.example.org:19094` for a port that Docker, a NodePort, a tunnel or a proxy forwards. Without `listeners`, the only listener is named `PLAINTEXT`.',
  },
  'advertised.http.listeners': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The addresses that WebSocket and HTTP clients get, written like `advertised.listeners`. Without `http.listeners`, the only listener is named `HTTP`.',
  },
  'advertised.host': {
    schema: text,
    default: undefined,
    doc: 'The host name at which clients and other brokers reach this broker, unless an advertised listener overrides it. The default is the address that each listener binds to. For a listener on every address (0.0.0.0), it is the host that `--voters` gave for this broker when its directory was formatted; clients get `http.host` instead if that is one address that other machines reach.',
  },
  'advertised.peer.port': {
    schema: z.int().min(1).max(65_535),
    default: undefined,
    doc: 'The port at which the other brokers reach this one, if a different port is forwarded to `peer.port`.',
  },
  'allow.unauthenticated': {
    schema: z.boolean(),
    default: false,
    doc: 'Allows listeners on addresses that other machines can reach although nobody authenticates there.',
  },
  'allowed.origins': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The web origins (`https://console.example.org`) whose pages may open a WebSocket to this broker. `http://localhost:*` stands for every port. Pages that the broker serves itself always may.',
  },

  'schema.registry.url': {
    schema: z
      .string()
      .regex(
        /^https?:\/\/(?:[^\s/?#@]+@)?(?:[\w.-]+|\[[\da-f:.]+\])(?::(?:6553[0-5]|655[0-2]\d|65[0-4]\d\d|6[0-4]\d{3}|[1-5]?\d{1,4}))?(?:\/[^\s?#]*)?$/i,
      )
      .describe('a URL such as https://registry.example.org'),
    default: undefined,
    doc: "A schema registry with Confluent's API. `flotilla consume` and the console then show values in Avro and Protobuf as JSON. The URL may have a user and a password.",
  },
  'schema.registry.token.location': {
    schema: text,
    default: undefined,
    doc: 'A file with a bearer token for the schema registry, used instead of a user and a password. The broker reads it for each request, so you can replace the token without a restart.',
  },
  'http.path.prefix': {
    schema: z
      .string()
      .regex(/^(?:\/[\w.~-]+)+$/)
      .describe('a path such as /flotilla'),
    default: undefined,
    doc: 'A path prefix such as `/flotilla` that a proxy in front of WebSocket and HTTP does not remove. Clients include it in their URLs: `wss://example.org/flotilla`. Requests without the prefix are served as well.',
  },

  'console.writes': {
    schema: z.boolean(),
    default: false,
    doc: 'Lets the console of this broker produce messages, reset offsets and change other things. It keeps people from slips. What they may do at all is up to the permissions, which always count.',
  },
  'restart.command': {
    schema: text,
    default: 'npx flotilla broker start --config config/broker.yaml',
    doc: 'The command that starts a broker where yours run, such as `systemctl start flotilla`. `cluster health` and the console show it when a broker is down; `{id}` in it stands for the node id. By default it is the one that started this broker, with its `--config` and `--data`.',
  },

  ...SECURITY_SETTINGS,

  'num.partitions': {
    schema: z.int().min(1).max(INT32_MAX),
    default: 1,
    doc: 'Number of partitions of a new topic that does not specify it.',
  },
  'auto.create.topics.enable': {
    schema: z.boolean(),
    default: false,
    doc: 'Whether a missing topic is created when a client reads or writes it, with `num.partitions` and `default.replication.factor`. The default in Kafka is true; here a misspelt topic name is an error unless you enable this.',
  },
  'default.replication.factor': {
    schema: z.int().min(1).max(0x7fff),
    default: 3,
    doc: 'Replication factor of a new topic that does not specify it. The default in Kafka is 1.',
  },
  'min.insync.replicas': {
    schema: z.int().min(1).max(0x7fff),
    default: 1,
    doc: 'Writes with `acks=all` are rejected while fewer replicas than this are in sync. The default of 1 is safe: an acknowledged write is always synced on a majority (2 of 3). Set a higher value to require more replicas than the majority.',
  },
  'replica.lag.time.max.ms': {
    schema: milliseconds,
    default: 30_000,
    unit: 'ms',
    doc: "A replica that has not caught up with the leader's log end within this time is not in sync.",
  },
  'producer.id.expiration.ms': {
    schema: milliseconds,
    default: DAY_MS,
    unit: 'ms',
    doc: 'The minimum time that a partition remembers the last batches of an idempotent producer, so that a retry is not written twice. It may be shorter if more than 20,000 producers write to one partition.',
  },
  'message.max.bytes': {
    schema: z
      .int()
      .min(1)
      .max(64 * MIB),
    default: 1_048_588,
    unit: 'bytes',
    doc: 'The largest record batch (after compression) for topics without `max.message.bytes`.',
  },
  'compression.type': {
    schema: z.enum(['producer']),
    default: 'producer',
    doc: 'Batches keep the compression of their producer; the broker does not recompress them.',
  },
  'log.message.timestamp.type': {
    schema: z.enum(['CreateTime', 'LogAppendTime']),
    default: 'CreateTime',
    doc: 'Whether records carry the timestamp of the producer or of the leader, for topics without `message.timestamp.type`.',
  },
  'log.message.timestamp.before.max.ms': {
    schema: longMilliseconds,
    default: Number.MAX_SAFE_INTEGER,
    unit: 'ms',
    doc: "How far a record's timestamp may be behind the leader's clock, for topics without `message.timestamp.before.max.ms`.",
  },
  'log.message.timestamp.after.max.ms': {
    schema: longMilliseconds,
    default: 3_600_000,
    unit: 'ms',
    doc: "How far a record's timestamp may be ahead of the leader's clock, for topics without `message.timestamp.after.max.ms`.",
  },

  ...LOG_SETTINGS,

  'offsets.topic.num.partitions': {
    schema: z.int().min(1).max(1000),
    default: 6,
    doc: 'Number of partitions of `__consumer_offsets`, and so the number of coordinators that share the consumer groups. Applies only when the first group creates the topic. The default in Kafka is 50; 6 partitions spread evenly over 1, 2, 3 and 6 brokers and open quickly.',
  },
  'offsets.topic.replication.factor': {
    schema: z.int().min(1).max(0x7fff),
    default: 3,
    doc: 'Replication factor of `__consumer_offsets`, or the number of brokers if that is lower. Applies only when the first group creates the topic.',
  },
  'offsets.topic.segment.bytes': {
    schema: z.int().min(1024).max(INT32_MAX),
    default: 16 * MIB,
    unit: 'bytes',
    doc: '`__consumer_offsets` starts a new segment file at this size. Applies only when the first group creates the topic. The default in Kafka is 100 MiB; here snapshots replace compaction and free whole segments.',
  },
  'offsets.commit.timeout.ms': {
    schema: milliseconds,
    default: 5000,
    unit: 'ms',
    doc: 'How long a coordinator waits for a majority to store an offset commit. After that the client gets REQUEST_TIMED_OUT; the commit may still succeed.',
  },
  'offsets.retention.minutes': {
    schema: z.int().min(1).max(INT32_MAX),
    default: 7 * 24 * 60,
    doc: 'How long the committed offsets of a group are kept after its last member leaves. For a group that never had members, the time starts at each commit. The broker logs the event `offsets-expire-soon` before it deletes them.',
  },
  'offsets.retention.check.interval.ms': {
    schema: milliseconds,
    default: 600_000,
    unit: 'ms',
    doc: 'How often a coordinator checks for expired offsets.',
  },
  'offset.metadata.max.bytes': {
    schema: z.int().min(0).max(0x7fff),
    default: 4096,
    unit: 'bytes',
    doc: 'The largest metadata that a client may store with a committed offset.',
  },
  'group.min.session.timeout.ms': {
    schema: milliseconds,
    default: 6000,
    unit: 'ms',
    doc: 'The shortest session time-out that a group member may request.',
  },
  'group.max.session.timeout.ms': {
    schema: milliseconds,
    default: 1_800_000,
    unit: 'ms',
    doc: 'The longest session time-out that a group member may request, and the longest time that a join or sync waits for the other members.',
  },
  'group.initial.rebalance.delay.ms': {
    schema: z.int().min(0).max(INT32_MAX),
    default: 300,
    unit: 'ms',
    doc: 'How long an empty group waits for more members after the first one joins, so that members that start together need only one rebalance. The default in Kafka is 3,000; here an extra rebalance costs less than that wait.',
  },
  'group.max.size': {
    schema: z.int().min(1).max(10_000),
    default: 1000,
    doc: 'The maximum number of members in a group. Kafka has no limit by default.',
  },
  ...GROUP_KIND_SETTINGS,

  'transaction.max.timeout.ms': {
    schema: milliseconds,
    default: 900_000,
    unit: 'ms',
    doc: 'The longest time-out that a producer may request for its transactions. A producer that dies holds readers of committed records back until its time-out is over.',
  },
  'transactional.id.expiration.ms': {
    schema: milliseconds,
    default: 7 * DAY_MS,
    unit: 'ms',
    doc: 'How long a coordinator keeps a transactional id after its last transaction. A producer that was idle for longer has to connect again.',
  },
  'scheduled.records.max': {
    schema: z.int().min(0).max(60_000_000),
    default: 3_000_000,
    doc: 'The maximum number of pending scheduled records in the cluster. Each of the six partitions of `__flotilla_scheduled` takes a sixth, and its leader needs about 50 bytes of memory per record.',
  },
  'transaction.state.log.num.partitions': {
    schema: z.int().min(1).max(1000),
    default: 6,
    doc: 'Number of partitions of `__transaction_state`, and so the number of coordinators that share the transactional ids. Applies only when the first producer creates the topic. The default in Kafka is 50.',
  },
  'transaction.state.log.replication.factor': {
    schema: z.int().min(1).max(0x7fff),
    default: 3,
    doc: 'Replication factor of `__transaction_state`, or the number of brokers if that is lower. Applies only when the first producer creates the topic.',
  },
  'transaction.state.log.segment.bytes': {
    schema: z.int().min(1024).max(INT32_MAX),
    default: 16 * MIB,
    unit: 'bytes',
    doc: '`__transaction_state` starts a new segment file at this size. Applies only when the first producer creates the topic.',
  },

  'raft.tick.ms': {
    schema: z.int().min(1).max(1000),
    default: 20,
    unit: 'ms',
    doc: 'The resolution of all Raft timers.',
  },
  'raft.heartbeat.ms': {
    schema: milliseconds,
    default: 100,
    unit: 'ms',
    doc: 'How often a leader sends heartbeats when there is nothing to replicate.',
  },
  'raft.election.timeout.min.ms': {
    schema: milliseconds,
    default: 600,
    unit: 'ms',
    doc: 'A follower starts an election when it does not hear from a leader for a random time between this value and `raft.election.timeout.max.ms`.',
  },
  'metadata.voters': {
    schema: z.int().min(1).max(9),
    default: 5,
    doc: 'How many brokers vote on the metadata of the cluster; the others have a copy. The setting of the broker that leads the metadata partition applies. Brokers that voted from the beginning go on voting, also when they are more. With three or more racks, fewer brokers vote if one rack would otherwise have half of the votes. A broker does not become a voter while another one with the same host and rack votes.',
  },
  'raft.election.timeout.max.ms': {
    schema: milliseconds,
    default: 1200,
    unit: 'ms',
    doc: 'The longest time that a follower waits before it starts an election. A leader that cannot reach a majority for this long steps down.',
  },

  'auto.leader.rebalance.enable': {
    schema: z.boolean(),
    default: true,
    doc: 'Whether leaders return to the preferred replica of their partition, which is the first one, after that was away. A leader that was chosen with `partition transfer-leadership` stays until its broker stops or loses the partition.',
  },
  'auto.balance': {
    schema: z.boolean(),
    default: false,
    doc: 'Whether replicas spread to a broker some seconds after it joined, as with `cluster balance`. It happens once for each broker, when nothing else moves and all brokers are there. The setting of the broker that leads the metadata partition applies. By default you decide when the network and the disks have time for it. The brokers that `broker start --brokers N` adds are balanced unless this is explicitly set to false.',
  },
  'leader.imbalance.check.interval.seconds': {
    schema: z.int().min(1).max(2_000_000),
    default: 5,
    unit: 's',
    doc: 'How often a broker looks for leaderships to give back. The preferred replica gets them if it has been connected and caught up since the last look. The default in Kafka is 300.',
  },

  'leader.replication.throttled.rate': {
    schema: unlimited,
    default: -1,
    unit: 'bytes/s',
    doc: 'How fast this broker copies the old records of moving partitions that it leads, all together, unless a move has a rate of its own. 0 or -1 means no limit. A Kafka client can change it at run time. New records and replicas that are in place are never slowed down.',
  },

  'connections.max': {
    schema: z.int().min(1).max(1_000_000),
    default: 20_000,
    doc: 'The maximum number of open client connections; more are rejected. All listeners together take at most half of the files that the process may open.',
  },
  'max.connections.per.ip': {
    schema: z.int().min(1).max(NO_LIMIT),
    default: NO_LIMIT,
    doc: 'The maximum number of connections from one address to the listeners for Kafka clients, as many to those for WebSocket, and as many for plain HTTP. Behind a load balancer, all clients may have one address.',
  },
  'max.connection.creation.rate.per.ip': {
    schema: z.int().min(1).max(NO_LIMIT),
    default: NO_LIMIT,
    unit: 'connections/s',
    doc: 'How many connections one address may open in a second, counted in the same way. More are rejected, and clients try again.',
  },
  'connection.inflight.max.requests': {
    schema: z.int().min(1).max(100_000),
    default: 1024,
    doc: 'The maximum number of requests in flight on one connection. At this limit the broker stops reading from the connection.',
  },
  'connection.inflight.max.bytes': {
    schema: bytes,
    default: 16 * MIB,
    unit: 'bytes',
    doc: 'The maximum size of all requests in flight on one connection. At this limit the broker stops reading from the connection.',
  },
  'inflight.max.bytes': {
    schema: z.int().min(1),
    default: 256 * MIB,
    unit: 'bytes',
    doc: 'The maximum size of all requests in flight on all connections. At this limit the broker stops reading from clients until it has answered some requests.',
  },
  'frame.max.bytes': {
    schema: bytes,
    default: 8 * MIB,
    unit: 'bytes',
    doc: 'The largest frame that a client may send over a WebSocket.',
  },
  'socket.request.max.bytes': {
    schema: bytes,
    default: 100 * MIB,
    unit: 'bytes',
    doc: 'The largest request of a Kafka client, or `frame.max.bytes` if that is larger. Large requests share `inflight.max.bytes` and wait for each other. Only a request above the limit is rejected; the broker then logs the event `kafka-request-refused`.',
  },
  'peer.frame.max.bytes': {
    schema: bytes,
    default: 64 * MIB,
    unit: 'bytes',
    doc: 'The largest frame between brokers.',
  },
  'max.incremental.fetch.session.cache.slots': {
    schema: z.int().min(0).max(1_000_000),
    default: 1000,
    doc: 'How many Kafka consumers have a fetch session, which makes partitions without traffic cost nothing. The others name all their partitions in each fetch. One that has not fetched for two minutes gives up its place, or one with fewer partitions.',
  },
  'fetch.buffered.max.bytes': {
    schema: z.int().min(MIB),
    default: 256 * MIB,
    unit: 'bytes',
    doc: 'The memory for records on their way to Kafka clients, over all connections. When readers that are slow or many have used it up, each fetch still gets 256 KiB, or one batch if that is larger. The default is some of the largest answers at once, or 0.2 s of a 10 Gbit/s network; more helps only readers that do not keep up. The metric `flotilla_kafka_answer_bytes` shows what is used.',
  },
  'fetch.max.bytes': {
    schema: bytes,
    default: 55 * MIB,
    unit: 'bytes',
    doc: 'The most data that one fetch returns, whatever the client asks for. The first batch is always returned whole.',
  },
  'websocket.buffered.max.bytes': {
    schema: z
      .int()
      .min(16 * MIB)
      .max(INT32_MAX),
    default: 64 * MIB,
    unit: 'bytes',
    doc: 'The most unsent data that the broker buffers for a slow reader. Above this size it closes the connection with code 1013. At 8 MiB it already stops reading requests from the connection.',
  },
  'websocket.slow.reader.timeout.ms': {
    schema: milliseconds,
    default: 30_000,
    unit: 'ms',
    doc: 'The broker closes the connection of a reader that stays behind for this long, with code 1013.',
  },
  'websocket.ping.interval.ms': {
    schema: milliseconds,
    default: 15_000,
    unit: 'ms',
    doc: 'How often the broker pings a WebSocket. It closes the connection after two missing answers.',
  },
  'websocket.hello.timeout.ms': {
    schema: milliseconds,
    default: 5000,
    unit: 'ms',
    doc: 'How long the broker waits for the hello of a new WebSocket, and for its login if the listener wants one, before it closes the connection.',
  },
  'websocket.drain.ms': {
    schema: z.int().min(0).max(60_000),
    default: 1000,
    unit: 'ms',
    doc: 'How long a stopping broker waits for requests of WebSocket clients that are still in flight. It stops as soon as they are answered.',
  },
  'topic.partitions.max': {
    schema: z.int().min(1).max(100_000),
    default: 1000,
    doc: 'The maximum number of partitions of one topic. The setting of the broker that leads the metadata partition applies.',
  },
  'broker.partitions.max': {
    schema: z.int().min(1).max(1_000_000),
    default: 4000,
    doc: 'The maximum number of partition replicas on one broker. The setting of the broker that leads the metadata partition applies.',
  },

  'log.level': {
    schema: z.enum(['debug', 'info', 'warn', 'error']),
    default: 'info',
    doc: 'The lowest severity that the broker logs.',
  },
} as const satisfies Record<string, Setting>;

export type SettingName = keyof typeof SETTINGS;

export const SETTING_NAMES = Object.keys(SETTINGS) as SettingName[];

/** The sections of the documentation, each with its title and first setting. */
export const SETTING_GROUPS: readonly { readonly title: string; readonly first: SettingName }[] = [
  { title: 'Identity and data directory', first: 'node.id' },
  { title: 'Listeners', first: 'http.host' },
  { title: 'Security', first: 'ssl.certificate.location' },
  { title: 'Topics', first: 'num.partitions' },
  { title: 'Log', first: 'log.segment.bytes' },
  { title: 'Consumer groups', first: 'offsets.topic.num.partitions' },
  { title: 'The new consumer protocol', first: 'group.consumer.session.timeout.ms' },
  { title: 'Share groups', first: 'group.share.session.timeout.ms' },
  { title: 'Transactions', first: 'transaction.max.timeout.ms' },
  { title: 'Raft', first: 'raft.tick.ms' },
  { title: 'Limits', first: 'connections.max' },
  { title: 'Logging', first: 'log.level' },
];
