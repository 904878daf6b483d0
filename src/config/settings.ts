/**
 * All broker settings, in documentation order. A setting that Kafka also has keeps Kafka's name.
 * Flotilla's own names follow Kafka's convention of ending with the unit.
 */
import { z } from 'zod';
import { FRAME_BYTES_DEFAULT } from '../model/frame-size.ts';
import { ARCHIVE_SETTINGS } from './archive-settings.ts';
import { GROUP_KIND_SETTINGS } from './group-settings.ts';
import { LOG_SETTINGS } from './log-storage-settings.ts';
import { CONNECTIONS_MAX_DEFAULT, defaultOf, MEMORY_BYTES_AMPLE } from './memory-shares.ts';
import { SECURITY_SETTINGS } from './security-settings.ts';
import { parseSeed, SEEDS_MAX } from './parse-seed-addresses.ts';
import type { Setting } from './setting-definition.ts';

const INT32_MAX = 0x7fff_ffff;

const text = z.string().min(1);
const port = z.int().min(0).max(65_535);
const milliseconds = z.int().min(1).max(INT32_MAX);
/** The schema for durations that Kafka defines as int64. */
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
    doc: "The broker's node ID. It is stored in the data directory when that is formatted. If you also set it here, the two must match.",
  },
  seeds: {
    schema: z
      .array(z.string().refine((seed) => parseSeed(seed) !== undefined))
      .max(SEEDS_MAX)
      .describe('a list such as broker-1:9090,broker-2:9090,broker-3:9090'),
    default: [],
    doc: 'The peer addresses of the brokers, in the same order on all of them; `FLOTILLA_SEEDS` also sets this. A broker with an empty data directory joins the cluster of any seed, and replaces the broker that used to have its address. If every seed is empty, they found a new cluster. If a broker sets `advertised.host`, the seeds must use that name.',
  },
  'broker.rack': {
    schema: text.max(255),
    default: undefined,
    doc: "The broker's rack or availability zone. The replicas of a partition are spread over as many racks as possible.",
  },
  'data.dir': {
    schema: text,
    default: './flotilla-data',
    doc: 'The directory where this broker stores all its data. Set `seeds`, or format it once with `npx flotilla broker format`.',
  },

  'http.host': {
    schema: text,
    default: '127.0.0.1',
    doc: 'The address that the WebSocket and HTTP listener binds to. A non-loopback address requires client authentication or `allow.unauthenticated`.',
  },
  'http.port': {
    schema: port,
    default: 8080,
    doc: 'The port of the WebSocket and HTTP listener. 0 picks a free port.',
  },
  'peer.host': {
    schema: text,
    default: '127.0.0.1',
    doc: 'The address that the inter-broker listener binds to. A non-loopback address requires `peer.ssl: required` or `allow.unauthenticated`.',
  },
  'peer.port': {
    schema: port,
    default: 9090,
    doc: 'The port of the inter-broker listener, as given in `--voters`.',
  },
  'peer.ssl': {
    schema: z.enum(['off', 'accept', 'required']),
    default: 'off',
    doc: "Whether brokers use mutual TLS with each other. `accept` also allows connections without TLS, so you can convert a running cluster with one rolling restart to `accept` and another to `required`. Each broker's certificate must be signed by a CA in `ssl.ca.location`, allow both server and client authentication (extended key usage), and name the host that the other brokers connect to.",
  },
  'peer.ssl.names': {
    schema: z.array(text),
    default: [],
    doc: 'Host names accepted in broker certificates. `*.brokers.example.org` matches every host in that domain. If the list is empty, a certificate must name the known host of a broker in the cluster. This prevents other certificates from the same CA from being used to impersonate a broker.',
  },
  'kafka.host': {
    schema: text,
    default: '127.0.0.1',
    doc: 'The address that the Kafka listener binds to. A non-loopback address requires client authentication or `allow.unauthenticated`.',
  },
  'kafka.port': {
    schema: port,
    default: undefined,
    doc: 'The port of the Kafka listener, usually 9092. 0 picks a free port. If it is not set, the broker does not accept Kafka clients over TCP.',
  },
  listeners: {
    schema: z.array(z.string()),
    default: [],
    doc: "Named Kafka listeners, which replace `kafka.host` and `kafka.port`. Each has the form `NAME://HOST:PORT`, as in `INTERNAL://0.0.0.0:9092,EXTERNAL://0.0.0.0:9094`. A client receives each broker's advertised address for the listener that it connected to. A listener without a host binds to all interfaces.",
  },
  'http.listeners': {
    schema: z.array(z.string()),
    default: [],
    doc: 'Named WebSocket and HTTP listeners, which replace `http.host` and `http.port`. The format is the same as for `listeners`.',
  },
  'listener.security.protocol.map': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The security protocol of each Kafka, WebSocket and HTTP listener, as in `EXTERNAL:SASL_SSL,INTERNAL:PLAINTEXT`. The protocols are PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL. An unlisted listener uses the protocol that it is named after, or PLAINTEXT. To catch mistakes, the broker rejects an unlisted non-loopback listener whose name merely contains SSL, TLS or SASL. It also rejects an entry that matches no listener but differs by one letter from an unprotected one.',
  },
  'advertised.listeners': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The addresses advertised to Kafka clients, if they differ from the bound addresses. Use `EXTERNAL://broker.example.org:19094` for a port that is forwarded by Docker, a NodePort, a tunnel or a proxy. If `listeners` is not set, the only listener is named `PLAINTEXT`.',
  },
  'advertised.http.listeners': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The addresses advertised to WebSocket and HTTP clients, in the format of `advertised.listeners`. If `http.listeners` is not set, the only listener is named `HTTP`.',
  },
  'advertised.host': {
    schema: text,
    default: undefined,
    doc: "The host name that clients and other brokers use to reach this broker, unless an advertised listener overrides it. By default, each listener advertises the address that it binds to. A listener on 0.0.0.0 advertises this broker's host from `--voters`, except that clients receive `http.host` if that is a specific non-loopback address.",
  },
  'advertised.peer.port': {
    schema: z.int().min(1).max(65_535),
    default: undefined,
    doc: 'The port at which the other brokers reach this one, if a different port is forwarded to `peer.port`.',
  },
  'allow.unauthenticated': {
    schema: z.boolean(),
    default: false,
    doc: 'Allows listeners without authentication on addresses that other machines can reach.',
  },
  'allow.stale.logins': {
    schema: z.boolean(),
    default: false,
    doc: 'Accepts passwords and applies ACLs although this broker has not reached a controller since it started. Its users and ACLs may then be out of date, so set this only to run `cluster recover`.',
  },
  'allowed.origins': {
    schema: z.array(z.string()),
    default: [],
    doc: 'The web origins, such as `https://console.example.org`, whose pages may open a WebSocket to this broker, or read and write records and streams over HTTP. `http://localhost:*` matches any port. Pages that the broker serves itself are always allowed.',
  },

  'schema.registry.url': {
    schema: z
      .string()
      .regex(
        /^https?:\/\/(?:[^\s/?#@]+@)?(?:[\w.-]+|\[[\da-f:.]+\])(?::(?:6553[0-5]|655[0-2]\d|65[0-4]\d\d|6[0-4]\d{3}|[1-5]?\d{1,4}))?(?:\/[^\s?#]*)?$/i,
      )
      .describe('a URL such as https://registry.example.org'),
    default: undefined,
    doc: 'The URL of a Confluent-compatible schema registry, which may include a user name and password. `flotilla consume` and the console use it to show Avro and Protobuf values as JSON.',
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
    doc: "Allows this broker's console to produce records, reset offsets and make other changes. It guards against accidents; it is not access control. ACLs apply either way.",
  },
  'restart.command': {
    schema: text,
    default: 'npx flotilla broker start --config config/broker.yaml',
    doc: 'The command that starts a broker in your environment, such as `systemctl start flotilla`. `cluster health` and the console suggest it when a broker is down, with `{id}` replaced by the node ID. Unless you set it, they suggest the command that started this broker, including its `--config` and `--data`.',
  },

  ...SECURITY_SETTINGS,

  'num.partitions': {
    schema: z.int().min(1).max(INT32_MAX),
    default: 1,
    doc: 'The default number of partitions for new topics.',
  },
  'auto.create.topics.enable': {
    schema: z.boolean(),
    default: false,
    doc: 'Whether a missing topic is created when a client reads or writes it, using `num.partitions` and `default.replication.factor`. Kafka enables this by default. Flotilla does not, so that a misspelled topic name causes an error. A deleted topic that the backup can restore gets its earlier partition count.',
  },
  'delete.topic.enable': {
    schema: z.boolean(),
    default: true,
    doc: 'Whether topics can be deleted. If any broker has `false`, only a topic that sets its own `delete.topic.enable` to `true` can be.',
  },
  'default.replication.factor': {
    schema: z.int().min(1).max(0x7fff),
    default: 3,
    doc: 'The default replication factor for new topics. The topics of durable streams grow to it as brokers join. The default in Kafka is 1.',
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
    doc: 'The minimum time that a partition remembers the last batches of an idempotent producer, so that a retry is not written twice. It may be shorter if more than 20,000 producers write to one partition, or if a broker reaches `broker.producers.max`.',
  },
  'broker.producers.max': {
    schema: z.int().min(1).max(INT32_MAX),
    default: 200_000,
    doc: 'The number of idempotent producers that a broker remembers, counted once for each partition that they wrote to. Above it, the broker evicts those that have been idle the longest. It keeps those that wrote in the last 10 minutes, and 100 in each partition.',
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
    doc: 'Batches keep the compression that the producer chose; the broker does not recompress them.',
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
    doc: "How far a record's timestamp may be behind the median of the brokers' clocks, for topics without `message.timestamp.before.max.ms`.",
  },
  'log.message.timestamp.after.max.ms': {
    schema: longMilliseconds,
    default: 3_600_000,
    unit: 'ms',
    doc: "How far a record's timestamp may be ahead of the median of the brokers' clocks, for topics without `message.timestamp.after.max.ms`.",
  },

  ...LOG_SETTINGS,
  ...ARCHIVE_SETTINGS,

  'offsets.topic.num.partitions': {
    schema: z.int().min(1).max(1000),
    default: 6,
    doc: 'Number of partitions of `__consumer_offsets`, and so the number of coordinators that share the consumer groups. Applies only when the first group creates the topic. The default in Kafka is 50; 6 partitions spread evenly over 1, 2, 3 and 6 brokers and open quickly.',
  },
  'offsets.topic.replication.factor': {
    schema: z.int().min(1).max(0x7fff),
    default: 3,
    doc: 'Replication factor of `__consumer_offsets`, or the number of brokers if that is lower. The controller adds replicas as brokers join, but never removes any.',
  },
  'offsets.topic.segment.bytes': {
    schema: z.int().min(1024).max(INT32_MAX),
    default: 16 * MIB,
    unit: 'bytes',
    doc: 'The segment size of `__consumer_offsets`. Applies only when the first group creates the topic. The default in Kafka is 100 MiB. Flotilla uses snapshots instead of compaction for this topic, and they free only whole segments.',
  },
  'offsets.commit.timeout.ms': {
    schema: milliseconds,
    default: 5000,
    unit: 'ms',
    doc: 'How long a coordinator waits for a majority to store an offset commit. After that the client gets REQUEST_TIMED_OUT; the commit may still succeed.',
  },
  'offsets.retention.minutes': {
    schema: z
      .int()
      .min(-1)
      .max(INT32_MAX)
      .refine((minutes) => minutes !== 0)
      .describe(`-1, or a whole number from 1 to ${INT32_MAX}`),
    default: -1,
    doc: 'How long the committed offsets of a consumer group are kept after its last member or commit. -1 means no limit.',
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
    doc: 'The maximum size of the metadata that a client may store with a committed offset.',
  },
  'group.min.session.timeout.ms': {
    schema: milliseconds,
    default: 6000,
    unit: 'ms',
    doc: 'The shortest session timeout that a group member may request.',
  },
  'group.max.session.timeout.ms': {
    schema: milliseconds,
    default: 1_800_000,
    unit: 'ms',
    doc: 'The longest session timeout that a group member may request, and the longest time that a join or sync waits for the other members.',
  },
  'group.initial.rebalance.delay.ms': {
    schema: z.int().min(0).max(INT32_MAX),
    default: 300,
    unit: 'ms',
    doc: 'How long an empty group waits for more members after the first one joins, so that members that start together need only one rebalance. The default in Kafka is 3,000, but in Flotilla an extra rebalance costs less than that delay.',
  },
  'coordinator.groups.max': {
    schema: z.int().min(1).max(1_000_000),
    default: 10_000,
    doc: 'The maximum number of consumer groups in one partition of `__consumer_offsets`, including empty ones. Share groups are counted separately. Members of further groups get COORDINATOR_NOT_AVAILABLE and retry.',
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
    doc: 'The longest transaction timeout that a producer may request. If a producer dies, its transaction blocks `read_committed` consumers until the timeout expires.',
  },
  'transactional.id.expiration.ms': {
    schema: milliseconds,
    default: 7 * DAY_MS,
    unit: 'ms',
    doc: 'How long a coordinator keeps a transactional ID after its last transaction. A producer that has been idle for longer must reconnect.',
  },
  'transaction.state.log.num.partitions': {
    schema: z.int().min(1).max(1000),
    default: 6,
    doc: 'Number of partitions of `__transaction_state`, and so the number of coordinators that share the transactional IDs. Applies only when the first producer creates the topic. The default in Kafka is 50.',
  },
  'transaction.state.log.replication.factor': {
    schema: z.int().min(1).max(0x7fff),
    default: 3,
    doc: 'Replication factor of `__transaction_state`, or the number of brokers if that is lower. The controller adds replicas as brokers join, but never removes any.',
  },
  'transaction.state.log.segment.bytes': {
    schema: z.int().min(1024).max(INT32_MAX),
    default: 16 * MIB,
    unit: 'bytes',
    doc: '`__transaction_state` starts a new segment file at this size. Applies only when the first producer creates the topic.',
  },
  'scheduled.records.max': {
    schema: z.int().min(0).max(60_000_000),
    default: 3_000_000,
    doc: 'The maximum number of pending scheduled records in the cluster. Topics with few records share a reserve of another tenth. The leader of a partition of `__flotilla_scheduled` needs about 50 bytes of memory per record.',
  },
  'scheduled.topic.bytes.max': {
    schema: unlimited,
    default: -1,
    doc: "The maximum size of one topic's pending scheduled records. -1 means no limit.",
  },
  'streams.topic': {
    schema: z
      .string()
      .regex(/^[a-zA-Z0-9][\w.-]{0,248}$/)
      .describe('a topic name that starts with a letter or digit'),
    default: 'streams',
    doc: 'The topic that stores durable streams. It is created with the first stream. Use the same name on all brokers.',
  },
  'streams.num.partitions': {
    schema: z.int().min(1).max(1000),
    default: 12,
    doc: 'Number of partitions of the streams topic. Applies only when the first stream creates the topic.',
  },
  'streams.max': {
    schema: z.int().min(0).max(10_000_000),
    default: 500_000,
    doc: 'The maximum number of durable streams in the cluster. Every broker needs about 250 bytes of memory per stream. With 0, no stream can be created.',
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
    doc: "The number of brokers that vote on cluster metadata. The other brokers only replicate it. The controller's value applies. The initial voters remain voters even if there are more of them than this. With three or more racks, fewer brokers vote if one rack would otherwise hold half of the votes. A broker does not become a voter if an existing voter has the same host and rack.",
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
    doc: "Whether leadership returns to a partition's preferred (first) replica after an outage. A leader chosen with `partition transfer-leadership` stays until its broker stops or loses the partition.",
  },
  'auto.balance': {
    schema: z.boolean(),
    default: false,
    doc: "Whether replicas are moved to a new broker automatically, as with `cluster balance`. A broker on the machine of another gets only that machine's replicas. This happens once per broker, a few seconds after it joins, when no other move is running and all brokers are connected. The controller's value applies. It is off by default so that you can choose when to put the extra load on the network and disks. Brokers added by `broker start --brokers N` are balanced unless this is explicitly set to false.",
  },
  'leader.imbalance.check.interval.seconds': {
    schema: z.int().min(1).max(2_000_000),
    default: 5,
    unit: 's',
    doc: 'How often a broker checks whether to return leaderships to their preferred replicas. A preferred replica qualifies if it has been connected and caught up since the previous check. The default in Kafka is 300.',
  },

  'leader.replication.throttled.rate': {
    schema: unlimited,
    default: -1,
    unit: 'bytes/s',
    doc: 'The total rate at which this broker copies existing records for partition moves that have no rate of their own. 0 or -1 means no limit. Kafka admin clients can change it at run time. New records and ordinary replication are never throttled.',
  },

  'memory.bytes': {
    schema: z.int().min(MIB).describe('a whole number such as 1073741824, which is 1 GiB'),
    default: MEMORY_BYTES_AMPLE,
    defaultDoc:
      "the container's limit or else the machine's memory, divided among the brokers of `--brokers N` or `flotilla dev`. In `startCluster` it is 4 GiB",
    unit: 'bytes',
    doc: 'The memory of one broker, which should be at least 512 MiB. The default sizes of its buffers and caches follow from it, and so does the limit on its replicated state. Set it if the broker shares its container or machine with other programs.',
  },
  'connections.max': {
    schema: z.int().min(1).max(1_000_000),
    ...CONNECTIONS_MAX_DEFAULT,
    doc: 'The maximum number of open client connections. Further connections are rejected. Clients are also limited to half of the open-file limit.',
  },
  'subscriptions.max': {
    schema: z.int().min(1).max(100_000_000),
    default: 100_000,
    doc: 'The maximum number of subscriptions on this broker. A reader or consumer over WebSocket or HTTP takes one for each partition that it reads. At the limit, `flotilla/client` warns and waits, and HTTP readers get status 503.',
  },
  'key.cache.max.bytes': {
    schema: z.int().min(0),
    ...defaultOf('keyCache'),
    unit: 'bytes',
    doc: 'The most memory for the keys of records that were read with a key filter or a key-limited token. Later readers use them to skip batches. When it is full, it replaces the keys with fingerprints, which take about 4.5 bytes per small record if all readers use prefixes of one form, such as `user-7/`. 0 turns the cache off.',
  },
  'max.connections.per.ip': {
    schema: z.int().min(1).max(NO_LIMIT),
    default: NO_LIMIT,
    doc: 'The maximum number of connections from one IP address. Kafka, WebSocket and plain HTTP connections are counted separately. Note that behind a load balancer, all clients may share one address.',
  },
  'max.connection.creation.rate.per.ip': {
    schema: z.int().min(1).max(NO_LIMIT),
    default: NO_LIMIT,
    unit: 'connections/s',
    doc: 'The maximum number of new connections per second from one IP address, counted separately for Kafka, WebSocket and plain HTTP. Further connections are rejected, and clients retry.',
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
    ...defaultOf('requests'),
    unit: 'bytes',
    doc: 'The maximum size of all requests in flight on all listeners. At this limit the broker stops reading from clients until it has completed some requests. Connections with only tiny requests, such as heartbeats, continue.',
  },
  'frame.max.bytes': {
    schema: bytes,
    default: FRAME_BYTES_DEFAULT,
    unit: 'bytes',
    doc: 'The largest frame that a client may send over a WebSocket, and the largest HTTP request body.',
  },
  'socket.request.max.bytes': {
    schema: bytes,
    default: 100 * MIB,
    unit: 'bytes',
    doc: 'The maximum size of a Kafka request. If `frame.max.bytes` is larger, that applies instead. Large requests share `inflight.max.bytes` and wait for each other. A request above the limit is rejected and logged as `kafka-request-refused`.',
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
    doc: 'The maximum number of incremental fetch sessions, which make idle partitions almost free. Consumers without a session list all their partitions in every fetch. A session can be evicted if it has been unused for two minutes, or in favor of one with more partitions.',
  },
  'fetch.buffered.max.bytes': {
    schema: z.int().min(MIB),
    ...defaultOf('responses'),
    unit: 'bytes',
    doc: 'The memory for records on their way to consumers, on all listeners. When slow or numerous consumers exhaust it, each read gets at most 1 MiB, or one batch if that is larger. Those reads have a reserve from `memory.bytes`, and what slow consumers have not read moves to a temporary file, so that the others need not wait for them. The metric `flotilla_buffer_bytes` shows current usage.',
  },
  'fetch.max.bytes': {
    schema: bytes,
    default: 55 * MIB,
    unit: 'bytes',
    doc: 'The maximum size of a fetch response, regardless of what the client requests. The first batch is always returned whole.',
  },
  'websocket.buffered.max.bytes': {
    schema: z
      .int()
      .min(16 * MIB)
      .max(INT32_MAX),
    default: 64 * MIB,
    unit: 'bytes',
    doc: 'The maximum amount of unsent data that the broker buffers for a slow reader. Above this size it closes the connection with code 1013. At 8 MiB it already stops reading requests from the connection.',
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
    doc: 'How often the broker pings a WebSocket. It closes the connection after two missed pongs.',
  },
  'websocket.hello.timeout.ms': {
    schema: milliseconds,
    default: 5000,
    unit: 'ms',
    doc: 'How long a new WebSocket has to send its hello and, if required, to authenticate.',
  },
  'http.keep.alive.timeout.ms': {
    schema: milliseconds,
    default: 65_000,
    unit: 'ms',
    doc: 'How long the broker keeps an idle HTTP connection open. Set it above the idle timeout of your load balancer, or a request that arrives just as the broker closes the connection gets 502.',
  },
  'websocket.drain.ms': {
    schema: z.int().min(0).max(60_000),
    default: 1000,
    unit: 'ms',
    doc: 'The longest time that a stopping broker waits for in-flight WebSocket requests to complete.',
  },
  'topic.partitions.max': {
    schema: z.int().min(1).max(100_000),
    default: 1000,
    doc: "The maximum number of partitions in a topic. The controller's value applies.",
  },
  'broker.partitions.max': {
    schema: z.int().min(1).max(1_000_000),
    default: 4000,
    doc: "The maximum number of partition replicas on one broker. The controller's value applies.",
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
  { title: 'Backup and tiered storage', first: 'remote.storage.url' },
  { title: 'Consumer groups', first: 'offsets.topic.num.partitions' },
  { title: 'The new consumer protocol', first: 'group.consumer.session.timeout.ms' },
  { title: 'Share groups', first: 'group.share.session.timeout.ms' },
  { title: 'Transactions', first: 'transaction.max.timeout.ms' },
  { title: 'Scheduled records', first: 'scheduled.records.max' },
  { title: 'Durable streams', first: 'streams.topic' },
  { title: 'Raft', first: 'raft.tick.ms' },
  { title: 'Limits', first: 'memory.bytes' },
  { title: 'Logging', first: 'log.level' },
];
