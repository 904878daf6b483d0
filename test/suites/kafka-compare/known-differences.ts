/**
 * The intentional differences between Flotilla and Kafka. Each entry quotes the sentence in the
 * manual that documents the difference. An entry is reported as outdated if the two brokers no
 * longer differ in that way, or if the manual no longer contains the sentence.
 */
import type { Answer } from './comparable.ts';

export interface KnownDifference {
  /** The sentence that documents this difference, quoted exactly from the manual. */
  readonly sentence: string;
  /**
   * A pattern for the request and the response field that differ. It is matched against text such
   * as `Metadata 13, all topics: topics.a.partitions.0.leaderId` (API and version, test case, field
   * path).
   */
  readonly where: RegExp;
  /** If set, this entry matches only when Kafka returned this value. */
  readonly kafka?: Answer;
  /**
   * If set, this entry applies only if both brokers return the same error code, and the difference
   * is in another field of that error response.
   */
  readonly isBesideError?: true;
}

const SPECIFIC_ERROR =
  'Where Kafka returns UNKNOWN_SERVER_ERROR or closes the connection, Flotilla returns a specific error.';
const ERROR_RESPONSE_FIELDS =
  'In an error response, other fields such as the high watermark may have different values.';
const NO_CONFIGS = 'Loggers and client metrics have no configs, and groups support only [some]';
const STATIC_SETTINGS = 'Broker settings cannot be changed at run time';

/** If a difference matches several entries, the first one is used. */
export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  { sentence: SPECIFIC_ERROR, where: /errorCode$/, kafka: -1 },
  { sentence: SPECIFIC_ERROR, where: /^DescribeAcls/, kafka: 'disconnected' },
  {
    sentence: 'ApiVersions advertises only the [APIs that Flotilla supports]',
    where: /^ApiVersions .*: (apiKeys|supportedFeatures|finalizedFeatures)/,
  },
  { sentence: NO_CONFIGS, where: /^DescribeConfigs .*a group: results\.g\.configs/ },
  { sentence: NO_CONFIGS, where: /^ListConfigResources .*: configResources\.1/ },
  {
    sentence: '`log.retention.ms` always has a value',
    where: /^DescribeConfigs .*log\.retention\.ms(\.value)?$/,
  },
  {
    sentence: 'Records and offsets stay until you set a retention',
    where: /configs\.retention\.ms\.value$/,
    kafka: '604800000',
  },
  {
    sentence: 'Compaction runs at least weekly',
    where: /configs\.max\.compaction\.lag\.ms\.value$/,
    kafka: '9223372036854775807',
  },
  { sentence: STATIC_SETTINGS, where: /^DescribeConfigs .*a broker: .*readOnly$/ },
  { sentence: STATIC_SETTINGS, where: /^IncrementalAlterConfigs .*without a number:/ },
  {
    sentence: 'A transactional batch without a producer ID is rejected with INVALID_RECORD.',
    where: /^Produce .*a transactional batch without a producer:/,
  },
  {
    sentence: 'TxnOffsetCommit checks the transactional ID on every request',
    where: /^TxnOffsetCommit 3, an unknown id:/,
    kafka: 0,
  },
  {
    sentence: '`add-controller` and `remove-controller` change nothing',
    where: /^(Add|Remove)RaftVoter .*that is (one|none): errorCode$/,
  },
  {
    sentence: 'A Metadata request that creates a topic returns once the topic has a leader',
    where: /^Metadata .*(made-up|asked-for-\d+)\.errorCode$/,
  },
  {
    sentence: 'In CreateTopics, a config without a value means the default',
    where: /^(CreateTopics .*a config without a value|ListConfigResources .*null-\d)/,
  },
  {
    sentence: 'Some malformed batches get a different error code',
    where:
      /^Produce .*(magic \d|an unknown compression|an unknown attribute|the time of the log):.*errorCode$/,
  },
  {
    sentence: 'Zstandard and the special timestamps of ListOffsets work in every request version',
    where:
      /^(Produce 3, zstd that is none|ListOffsets 1, the (greatest|earliest here)).*errorCode$/,
  },
  {
    sentence: 'DescribeProducers shows when a batch arrived, not its timestamp.',
    where: /^DescribeProducers .*lastTimestamp$/,
  },
  {
    sentence: 'Any other negative one is treated as no offset.',
    where: /^OffsetFetch .*partitions\.1/,
  },
  {
    sentence: 'LeaveGroup for an unknown group returns one error',
    where: /^LeaveGroup 5, .*an unknown group: errorCode$/,
  },
  {
    sentence: 'For a duplicate batch, Kafka returns',
    where: /^Produce 9, the same again: .*logAppendTimeMs$/,
  },
  {
    sentence: 'DescribeGroups below version 6 describes groups of every type',
    where: /^DescribeGroups 5, a consumer group/,
  },
  {
    sentence: 'A heartbeat for an unknown group gets UNKNOWN_MEMBER_ID',
    where: /^ConsumerGroupHeartbeat 1, an unknown group: errorCode$/,
    kafka: 69,
  },
  {
    sentence: 'An acknowledgement beyond the delivered records gets INVALID_RECORD_STATE',
    where: /^ShareAcknowledge 2, a record that was never acquired: .*errorCode$/,
    kafka: 42,
  },
  {
    sentence: 'In share group responses, an unknown leader or leader epoch is -1 instead of 0.',
    where: /^(Share(Fetch|Acknowledge)|DescribeShareGroupOffsets) .*leader(Id|Epoch)$/,
  },
  {
    sentence: 'ShareFetch trims a batch to the acquired records',
    where: /^ShareFetch 1, after a release: .*records$/,
  },
  {
    sentence: ERROR_RESPONSE_FIELDS,
    where: /^ShareAcknowledge 2, an? (unknown type|renewal that).*: acquisitionLock/,
  },
  {
    sentence: ERROR_RESPONSE_FIELDS,
    where: /^DescribeQuorum 2, .*(does not exist|another topic): nodes/,
  },
  {
    sentence: ERROR_RESPONSE_FIELDS,
    where: /^(Fetch|Produce|DescribeQuorum) /,
    isBesideError: true,
  },
];
