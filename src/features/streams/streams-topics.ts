/**
 * Finds, creates and cleans up the two internal topics behind durable streams. The streams topic
 * holds the records of all streams. The checkpoint topic stores the state of each stream, so that a
 * starting broker need not read the whole streams topic.
 */
import { isRestoring } from '../../metadata/archive-entries.ts';
import type { Topic } from '../../metadata/entities.ts';
import { isStreamsLog, STREAMS_CONFIG, STREAMS_LOG } from '../../metadata/durable-stream-topics.ts';
import type { Uuid } from '../../model/ids.ts';
import { STREAM_TABLE_TOPIC } from '../../model/topic-partition.ts';
import { StateTopic } from '../../cluster/coordinator/state-topic.ts';
import type { StreamModules } from './context.ts';
import { StreamError } from './durable-streams-interface.ts';
import { rejectWhileRestoring } from '../../cluster/replicas/write-checks.ts';

export class StreamsTopics {
  private readonly modules: StreamModules;
  private readonly log: StateTopic;

  constructor(modules: StreamModules) {
    this.modules = modules;
    const { config, brokersExpected } = modules;
    const options = {
      name: config.streamsTopic,
      partitionCount: config.streamsNumPartitions,
      replicationFactor: config.defaultReplicationFactor,
      // With a size limit from the brokers' defaults, a busy stream would delete other streams
      // before their expiry.
      configs: {
        [STREAMS_CONFIG]: STREAMS_LOG,
        'cleanup.policy': 'delete',
        'retention.bytes': '-1',
      },
      brokersExpected,
    };
    this.log = new StateTopic(options, modules);
  }

  /**
   * The streams topic, as found in this broker's metadata. Undefined if the topic is missing, is
   * still being restored from the archive, or is an ordinary topic that has the same name.
   */
  get known(): Topic | undefined {
    const topic = this.log.known;
    if (topic === undefined || !isStreamsLog(topic)) return undefined;
    return isRestoring(this.modules.metadata.image, topic) ? undefined : topic;
  }

  /**
   * Returns the streams topic, or undefined if it does not exist. If this broker does not know the
   * topic, it first waits for its metadata to catch up.
   */
  async find(): Promise<Topic | undefined> {
    if (this.known === undefined) await this.modules.metadataCaughtUp();
    const topic = this.log.known;
    if (topic !== undefined) rejectWhileRestoring(this.modules.metadata.image, topic.topicId);
    return this.known;
  }

  async ensure(): Promise<Topic> {
    const found = await this.find();
    if (found !== undefined) return found;
    if (this.modules.config.streamsMax === 0)
      throw disabled('Streams are disabled, because streams.max is 0.');
    const topic = await this.log.ensure();
    if (isStreamsLog(topic)) return topic;
    // An ordinary topic already has the name of the streams topic. Do not take it over even if it
    // is empty, because a producer could write to it at any moment.
    throw disabled(
      `Streams are disabled, because an ordinary topic named ${topic.name} exists; a consumer may have auto-created it. ` +
        `If no application writes to it, stop its consumers, run "npx flotilla topic delete ${topic.name}", and create a stream before you start them again. ` +
        'To keep the topic, set streams.topic to an unused name on all brokers and restart them.',
    );
  }

  /** Creates the checkpoint topic for the streams topic, unless that name is taken. */
  async createCheckpointTopic({ topicId, partitions }: Topic): Promise<void> {
    await this.deleteObsoleteCheckpoints();
    if (this.known?.topicId !== topicId) return;
    const options = {
      name: STREAM_TABLE_TOPIC,
      partitionCount: partitions.length,
      replicationFactor: partitions[0]!.length,
      // Keep segments small, because a starting broker has to read the whole active segment, which
      // is not compacted.
      segmentBytes: 4 * 1024 * 1024,
      configs: {
        [STREAMS_CONFIG]: topicId,
        'cleanup.policy': 'compact',
        'delete.retention.ms': '3600000',
      },
      brokersExpected: this.modules.brokersExpected,
    };
    await new StateTopic(options, this.modules).ensure();
  }

  /** Deletes the checkpoint topic if its streams topic has been deleted. */
  async deleteObsoleteCheckpoints(): Promise<void> {
    const { metadata, admin, metadataCaughtUp } = this.modules;
    await metadataCaughtUp();
    const owner = metadata.image.topic(STREAM_TABLE_TOPIC)?.configs.get(STREAMS_CONFIG);
    if (owner === undefined || metadata.image.topicById(owner as Uuid) !== undefined) return;
    await admin.deleteTopic(STREAM_TABLE_TOPIC);
  }
}

function disabled(message: string): StreamError {
  return new StreamError({ reason: 'disabled' }, message);
}
