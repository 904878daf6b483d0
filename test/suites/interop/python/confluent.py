"""The python3-confluent-kafka (librdkafka) client for `npm run suite -- interop`."""
import sys
import time
import uuid

import confluent_kafka
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

from lines import Unsupported, corpus, serve, shown

BOOTSTRAP = sys.argv[1]
PATIENCE_S = 30
CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd']


# The admin client is global because its futures complete only while the client still exists.
ADMIN = AdminClient({'bootstrap.servers': BOOTSTRAP})


def done(futures):
    return {key: future.result(PATIENCE_S) for key, future in futures.items()}


def consumer(group=None, **settings):
    return Consumer({
        'bootstrap.servers': BOOTSTRAP,
        'group.id': group or 'confluent-%s' % uuid.uuid4(),
        'enable.auto.commit': False,
        'auto.offset.reset': 'earliest',
        'fetch.wait.max.ms': 100,
        **settings,
    })


def checked(message):
    if message.error():
        raise KafkaException(message.error())
    return message


def poll(source, count):
    """Yields `count` messages. On a timeout, raises an error that says how many arrived."""
    deadline = time.monotonic() + PATIENCE_S
    seen = 0
    while seen < count:
        message = source.poll(0.2)
        if message is not None:
            seen += 1
            yield checked(message)
        elif time.monotonic() > deadline:
            raise TimeoutError('%d of %d records came' % (seen, count))


def hello():
    version = '%s, librdkafka %s' % (confluent_kafka.version()[0], confluent_kafka.libversion()[0])
    return {'version': version, 'writes': CODECS, 'reads': CODECS}


def produce(topic, codec, path, maxBytes=None, idempotent=False):
    settings = {'bootstrap.servers': BOOTSTRAP, 'compression.type': codec, 'linger.ms': 20}
    if maxBytes is not None:
        settings['message.max.bytes'] = maxBytes
    producer = Producer({**settings, 'enable.idempotence': idempotent})
    errors = []
    for key, value, headers, timestamp in corpus(path):
        producer.produce(topic, value, key, headers=headers, timestamp=timestamp,
                         on_delivery=lambda error, _: error and errors.append(error))
        producer.poll(0)
    if producer.flush(PATIENCE_S) > 0:
        raise TimeoutError('not all records were delivered')
    if errors:
        raise KafkaException(errors[0])


KEPT = []


def keep_producing(topic, values):
    if not KEPT:
        KEPT.append(Producer({'bootstrap.servers': BOOTSTRAP, 'enable.idempotence': True}))
    errors = []
    for value in values:
        KEPT[0].produce(topic, value, partition=0,
                        on_delivery=lambda error, _: error and errors.append(error))
        if KEPT[0].flush(PATIENCE_S) > 0:
            raise TimeoutError('a record was not delivered')
    if errors:
        raise KafkaException(errors[0])


def read(topics, maxBytes=None):
    source = consumer()
    source.assign([TopicPartition(topic, 0, 0) for topic in topics])
    found = {topic: [] for topic in topics}
    for message in poll(source, sum(topics.values())):
        found[message.topic()].append(shown(message.offset(), message.timestamp()[1], message.key(),
                                            message.value(), message.headers()))
    source.close()
    return found


def create_topic(topic, partitions, replicas, configs):
    done(ADMIN.create_topics([NewTopic(topic, partitions, replicas, config=configs)]))


def list_topics():
    return list(ADMIN.list_topics(timeout=PATIENCE_S).topics)


def describe_topic(topic):
    found = ADMIN.list_topics(topic, timeout=PATIENCE_S).topics[topic]
    if found.error:
        raise KafkaException(found.error)
    return [{'leader': one.leader, 'replicas': one.replicas, 'isr': one.isrs}
            for _, one in sorted(found.partitions.items())]


def describe_configs(topic):
    resource = ConfigResource(ConfigResource.Type.TOPIC, topic)
    configs = done(ADMIN.describe_configs([resource]))[resource]
    return {name: entry.value for name, entry in configs.items()}


def alter_config(topic, name, value):
    done(ADMIN.alter_configs([ConfigResource(ConfigResource.Type.TOPIC, topic, {name: value})]))


def create_partitions(topic, count):
    done(ADMIN.create_partitions([NewPartitions(topic, count)]))


def delete_topic(topic):
    done(ADMIN.delete_topics([topic], operation_timeout=10))


def consume_group(topic, group, count, protocol=None):
    return consume_subscribed(topic, group, count, protocol)


def consume_pattern(pattern, group, count, protocol=None):
    return consume_subscribed('^' + pattern, group, count, protocol)


def consume_shared(topic, group, count, released, rejected):
    types = confluent_kafka.AcknowledgeType
    settings = {'bootstrap.servers': BOOTSTRAP, 'group.id': group, 'share.acknowledgement.mode': 'explicit'}
    deadline = time.monotonic() + PATIENCE_S
    deliveries = []
    with confluent_kafka.ShareConsumer(settings) as source:
        source.subscribe([topic])
        while len(deliveries) < count:
            if time.monotonic() > deadline:
                raise TimeoutError('%d of %d records came' % (len(deliveries), count))
            for message in source.poll(0.2):
                value = checked(message).value().decode()
                deliveries.append('%s %d' % (value, message.delivery_count()))
                source.acknowledge(message, {released: types.RELEASE, rejected: types.REJECT}.get(value, types.ACCEPT))
            for error in filter(None, source.commit_sync().values()):
                raise error
    return deliveries


def consume_subscribed(topic, group, count, protocol):
    source = consumer(group, **({'group.protocol': protocol} if protocol else {}))
    source.subscribe([topic])
    values = []
    for message in poll(source, count):
        values.append(message.value().decode())
        source.commit(message, asynchronous=False)
    source.close()
    return values


def committed(topic, group, partitions):
    source = consumer(group)
    asked = [TopicPartition(topic, partition) for partition in range(partitions)]
    offsets = [one.offset for one in source.committed(asked, PATIENCE_S)]
    source.close()
    return [max(offset, -1) for offset in offsets]


def list_groups():
    return [group.id for group in ADMIN.list_groups(timeout=PATIENCE_S)]


def describe_group(group):
    return ADMIN.list_groups(group, timeout=PATIENCE_S)[0].state


def delete_group(group):
    if not hasattr(ADMIN, 'delete_consumer_groups'):
        raise Unsupported('this release has no deleteGroup')
    done(ADMIN.delete_consumer_groups([group]))


def offsets(topic):
    source = consumer()
    low, high = source.get_watermark_offsets(TopicPartition(topic, 0), PATIENCE_S)
    source.close()
    return {'low': low, 'high': high}


def offset_for_time(topic, timestamp):
    source = consumer()
    found = source.offsets_for_times([TopicPartition(topic, 0, timestamp)], PATIENCE_S)[0]
    source.close()
    if found.error:
        raise KafkaException(found.error)
    return max(found.offset, -1)


def read_from(topic, offset):
    source = consumer()
    source.assign([TopicPartition(topic, 0, 0)])
    next(poll(source, 1))
    source.seek(TopicPartition(topic, 0, offset))
    value = next(poll(source, 1)).value().decode()
    source.close()
    return value


def read_to_end(topic, end, count):
    return [message.offset() for message in messages_to_end(topic, end)]


def read_committed(topic, end, count):
    return [message.value().decode() for message in messages_to_end(topic, end)]


def messages_to_end(topic, end):
    """Reads only committed records, because librdkafka defaults to read_committed."""
    source = consumer(**{'enable.partition.eof': True})
    source.assign([TopicPartition(topic, 0, 0)])
    found = []
    deadline = time.monotonic() + PATIENCE_S
    while time.monotonic() < deadline:
        message = source.poll(0.2)
        if message is None:
            continue
        if not message.error():
            found.append(message)
        elif message.error().code() != KafkaError._PARTITION_EOF:
            raise KafkaException(message.error())
        elif message.offset() == end:
            source.close()
            return found
    raise TimeoutError('it did not say that it is at the end')


TRANSACTIONAL = {}


def begin_transaction(producer, transactionalId, topic, values, group=None, input=None, offset=None):
    if producer not in TRANSACTIONAL:
        TRANSACTIONAL[producer] = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': transactionalId})
        TRANSACTIONAL[producer].init_transactions(PATIENCE_S)
    sink = TRANSACTIONAL[producer]
    # Fetch the topic's metadata now. Otherwise, librdkafka looks up the leaders of a new topic only
    # once a second.
    sink.list_topics(topic, PATIENCE_S)
    sink.begin_transaction()
    for partition, value in enumerate(values):
        sink.produce(topic, value, partition=partition)
    if sink.flush(PATIENCE_S) > 0:
        raise TimeoutError('not all records were delivered')
    if group is not None:
        source = consumer(group)
        sink.send_offsets_to_transaction([TopicPartition(input, 0, offset)],
                                         source.consumer_group_metadata(), PATIENCE_S)
        source.close()


def end_transaction(producer, commit):
    sink = TRANSACTIONAL[producer]
    (sink.commit_transaction if commit else sink.abort_transaction)(PATIENCE_S)


def close_producer(producer):
    del TRANSACTIONAL[producer]


def log_in(kafka, webSocket, caFile, mechanism, user, secret):
    problems = []
    settings = {
        'bootstrap.servers': kafka, 'security.protocol': 'SASL_SSL', 'ssl.ca.location': caFile,
        'sasl.mechanism': mechanism, 'error_cb': problems.append,
    }
    if mechanism == 'OAUTHBEARER':
        settings['oauth_cb'] = lambda _: (secret, time.time() + 300)
    else:
        settings.update({'sasl.username': user, 'sasl.password': secret})
    client = Producer(settings)
    # librdkafka calls the OAuth token callback and the error callback only during poll().
    client.poll(1)
    try:
        return list(client.list_topics(timeout=5).topics)
    except KafkaException as error:
        client.poll(0)
        raise RuntimeError('; '.join(one.str() for one in problems) or str(error))


serve({
    'hello': hello,
    'logIn': log_in,
    'produce': produce,
    'keepProducing': keep_producing,
    'read': read,
    'createTopic': create_topic,
    'listTopics': list_topics,
    'describeTopic': describe_topic,
    'describeConfigs': describe_configs,
    'alterConfig': alter_config,
    'createPartitions': create_partitions,
    'deleteTopic': delete_topic,
    'consumeGroup': consume_group,
    'consumePattern': consume_pattern,
    'consumeShared': consume_shared,
    'committed': committed,
    'listGroups': list_groups,
    'describeGroup': describe_group,
    'deleteGroup': delete_group,
    'offsets': offsets,
    'offsetForTime': offset_for_time,
    'readFrom': read_from,
    'readToEnd': read_to_end,
    'readCommitted': read_committed,
    'beginTransaction': begin_transaction,
    'endTransaction': end_transaction,
    'closeProducer': close_producer,
})
