/** The broker settings of Kafka 3 and 4 that Flotilla does not have under the same name. */

export interface Replacement {
  readonly name: string;
  /**
   * Extra advice that is printed after the name of the replacement setting, such as "with a PEM
   * file".
   */
  readonly note?: string;
  /**
   * The factor that converts the value of Kafka's setting to milliseconds, such as 60,000 for
   * `log.retention.minutes`.
   */
  readonly unitMs?: number;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const PEM = 'with a PEM file';
const SEEDS = {
  name: 'seeds',
  note: 'with the host and peer port of each broker, and remove node.id or broker.id, because the cluster then assigns the ids',
};

export const REPLACEMENTS: ReadonlyMap<string, Replacement> = new Map<string, Replacement>([
  ['broker.id', { name: 'node.id' }],
  [
    'controller.listener.names',
    { name: 'peer.port', note: "and remove the controller's entry from listeners" },
  ],
  ['controller.quorum.bootstrap.servers', SEEDS],
  ['controller.quorum.voters', SEEDS],
  ['log.dir', { name: 'data.dir' }],
  ['log.dirs', { name: 'data.dir', note: 'with one directory' }],
  ['log.retention.hours', { name: 'log.retention.ms', unitMs: HOUR_MS }],
  ['log.retention.minutes', { name: 'log.retention.ms', unitMs: MINUTE_MS }],
  ['log.roll.hours', { name: 'log.roll.ms', unitMs: HOUR_MS }],
  ['max.connections', { name: 'connections.max' }],
  ['queued.max.request.bytes', { name: 'inflight.max.bytes' }],
  ['ssl.keystore.certificate.chain', { name: 'ssl.certificate.location', note: PEM }],
  ['ssl.keystore.key', { name: 'ssl.key.location', note: PEM }],
  [
    'ssl.keystore.location',
    { name: 'ssl.certificate.location', note: 'with a PEM file, and ssl.key.location for the key' },
  ],
  ['ssl.truststore.certificates', { name: 'ssl.ca.location', note: PEM }],
  ['ssl.truststore.location', { name: 'ssl.ca.location', note: PEM }],
]);

/**
 * The Kafka settings that have no equivalent in Flotilla. An entry that ends with a dot matches
 * every name with that prefix. No Flotilla setting has one of these prefixes.
 */
const WITHOUT_REPLACEMENT = `
  add.partitions. allow.everyone.if.no.acl.found alter. authorizer.class.name auto.include.jmx.reporter background.threads
  broker.heartbeat.interval.ms broker.id.generation.enable broker.session.timeout.ms client.quota.callback.class
  compression.gzip.level compression.lz4.level compression.zstd.level config.providers connection.failed.authentication.delay.ms
  connections.max.idle.ms control.plane.listener.name controlled. controller. cordoned.log.dirs create.topic.policy.class.name
  delegation. delete.records. early.start.listeners eligible.leader.replicas.enable fetch.purgatory. follower.fetch.
  group.consumer.assignor. group.consumer.assignors group.consumer.max.size group.consumer.regex. group.coordinator.
  group.share.assignment.interval.ms group.share.assignor. group.share.assignors group.share.dlq. group.share.enable
  group.share.initialize. group.share.max.assignment.interval.ms group.share.max.groups group.share.max.size
  group.share.min.assignment.interval.ms group.share.persister. group.streams. initial.broker.registration.timeout.ms inter.broker.
  internal. kafka.metrics. leader.imbalance.per.broker.percentage listener.name. log.cleaner.enable log.cleaner.io.buffer.
  log.cleaner.threads log.dir.failure.timeout.ms log.flush. log.index. log.initial.task.delay.ms log.local.
  log.message.downconversion.enable log.message.format.version log.message.timestamp.difference.max.ms log.preallocate log.remote.
  log.roll.jitter. log.segment.delete.delay.ms max.connection.creation.rate max.connections.per.ip.overrides
  max.decompressed.message.bytes max.request.partition.size.limit metadata.log. metadata.max. metric.reporters metrics.
  num.io.threads num.network.threads num.recovery.threads.per.data.dir num.replica. offsets.commit.required.acks
  offsets.load.buffer.size offsets.topic.compression.codec password.encoder. principal.builder.class process.roles
  producer.id.expiration.check.interval.ms producer.purgatory. queued.max.requests quota. remote.fetch. remote.list. remote.log. replica.fetch.
  replica.high.watermark. replica.selector.class replica.socket. replication.quota. request.timeout.ms reserved.broker.max.id
  sasl.client. sasl.jaas.config sasl.kerberos. sasl.login. sasl.mechanism. sasl.oauthbearer.allow. sasl.oauthbearer.assertion.
  sasl.oauthbearer.client. sasl.oauthbearer.jwks.endpoint.retry. sasl.oauthbearer.jwt. sasl.oauthbearer.scope
  sasl.oauthbearer.scope.claim.name sasl.oauthbearer.token.endpoint.url sasl.server. security. server.max.startup.time.ms
  share.coordinator. share.fetch. socket.connection. socket.listen.backlog.size socket.receive.buffer.bytes socket.send.buffer.bytes
  ssl.allow. ssl.cipher.suites ssl.enabled.protocols ssl.endpoint.identification.algorithm ssl.engine.factory.class
  ssl.key.password ssl.keymanager.algorithm ssl.keystore.password ssl.keystore.type ssl.protocol ssl.provider
  ssl.secure.random.implementation ssl.trustmanager.algorithm ssl.truststore.password ssl.truststore.type telemetry.max.bytes
  transaction.abort. transaction.partition.verification.enable transaction.remove. transaction.state.log.load.buffer.size
  transaction.state.log.min.isr transaction.two.phase.commit.enable unclean. unstable. zookeeper.`
  .trim()
  .split(/\s+/);

export function isKafkaOnly(name: string): boolean {
  return WITHOUT_REPLACEMENT.some((known) =>
    known.endsWith('.') ? name.startsWith(known) : name === known,
  );
}
