"""The python3-kafka (kafka-python 2.0.2) client for `npm run suite -- interop`. This release does
not negotiate API versions. It guesses the broker's version, or takes it from `apiVersion`, and then
uses a fixed set of API versions."""
import sys
import time
import uuid

import kafka
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka import codec as codecs
from kafka.admin import ConfigResource, ConfigResourceType, NewPartitions, NewTopic
from kafka.structs import OffsetAndMetadata

try:
    from kafka.oauth import AbstractTokenProvider
except ImportError:  # Newer releases moved the class to this module.
    from kafka.net.sasl.oauth import AbstractTokenProvider

from lines import Unsupported, corpus, serve, shown

BOOTSTRAP = sys.argv[1].split(',')
PATIENCE_S = 30
CODECS = ['none'] + [name for name in ('gzip', 'snappy', 'lz4', 'zstd')
                     if getattr(codecs, 'has_' + name)()]


def settings(api_version=None):
    common = {'bootstrap_servers': BOOTSTRAP}
    # kafka-python 2 stops probing for the broker's version after 2 seconds, which is too soon on a
    # busy machine.
    if kafka.__version__.startswith('2.'):
        common['api_version_auto_timeout_ms'] = PATIENCE_S * 1000
    return common if api_version is None else {**common, 'api_version': tuple(api_version)}


def consumer(group=None, api_version=None, **more):
    return KafkaConsumer(group_id=group, enable_auto_commit=False, auto_offset_reset='earliest',
                         fetch_max_wait_ms=100, **settings(api_version), **more)


def admin():
    return KafkaAdminClient(**settings())


def records(source, count):
    deadline = time.monotonic() + PATIENCE_S
    seen = 0
    while seen < count:
        for batch in source.poll(200, max_records=count - seen).values():
            for record in batch:
                seen += 1
                yield record
        if seen < count and time.monotonic() > deadline:
            raise TimeoutError('%d of %d records came' % (seen, count))


def hello():
    return {'version': kafka.__version__, 'writes': CODECS, 'reads': CODECS}


def inferred_version():
    producer = KafkaProducer(**settings())
    version = producer.config['api_version']
    producer.close()
    return '.'.join(str(part) for part in version)


def produce(topic, codec, path, maxBytes=None, apiVersion=None, idempotent=False):
    more = {} if maxBytes is None else {'max_request_size': maxBytes}
    producer = KafkaProducer(compression_type=None if codec == 'none' else codec, acks='all',
                             linger_ms=20, **settings(apiVersion), **more)
    futures = []
    for key, value, headers, timestamp in corpus(path):
        futures.append(producer.send(topic, value, key, headers=headers, timestamp_ms=timestamp))
    producer.flush(PATIENCE_S)
    for future in futures:
        future.get(PATIENCE_S)
    producer.close()


KEPT = []


def keep_producing(topic, values):
    if 'enable_idempotence' not in KafkaProducer.DEFAULT_CONFIG:
        raise Unsupported('it writes no sequences')
    if not KEPT:
        KEPT.append(KafkaProducer(enable_idempotence=True, acks='all', **settings()))
    for value in values:
        KEPT[0].send(topic, value.encode(), partition=0).get(PATIENCE_S)


def read(topics, maxBytes=None, apiVersion=None):
    source = consumer(api_version=apiVersion)
    source.assign([TopicPartition(topic, 0) for topic in topics])
    source.seek_to_beginning()
    found = {topic: [] for topic in topics}
    for record in records(source, sum(topics.values())):
        found[record.topic].append(shown(record.offset, record.timestamp, record.key, record.value,
                                         record.headers))
    source.close()
    return found


def create_topic(topic, partitions, replicas, configs):
    admin().create_topics([NewTopic(topic, partitions, replicas, topic_configs=configs)])


def list_topics():
    return admin().list_topics()


def describe_topic(topic):
    partitions = admin().describe_topics([topic])[0]['partitions']
    return [{'leader': one['leader'], 'replicas': one['replicas'], 'isr': one['isr']}
            for one in sorted(partitions, key=lambda one: one['partition'])]


def describe_configs(topic):
    answers = admin().describe_configs([ConfigResource(ConfigResourceType.TOPIC, topic)])
    return {entry[0]: entry[1] for entry in answers[0].resources[0][4]}


def alter_config(topic, name, value):
    admin().alter_configs([ConfigResource(ConfigResourceType.TOPIC, topic, {name: value})])


def create_partitions(topic, count):
    admin().create_partitions({topic: NewPartitions(count)})


def delete_topic(topic):
    admin().delete_topics([topic])


def consume_group(topic, group, count):
    return consume_subscribed(group, count, topics=[topic])


def consume_pattern(pattern, group, count):
    return consume_subscribed(group, count, pattern='^' + pattern)


def consume_subscribed(group, count, **subscription):
    source = consumer(group)
    source.subscribe(**subscription)
    values = []
    for record in records(source, count):
        values.append(record.value.decode())
        at = TopicPartition(record.topic, record.partition)
        source.commit({at: OffsetAndMetadata(record.offset + 1, '')})
    source.close(autocommit=False)
    return values


def committed(topic, group, partitions):
    source = consumer(group)
    offsets = [source.committed(TopicPartition(topic, at)) for at in range(partitions)]
    source.close()
    return [-1 if offset is None else offset for offset in offsets]


def list_groups():
    return [group for group, _ in admin().list_consumer_groups()]


def describe_group(group):
    return admin().describe_consumer_groups([group])[0].state


def delete_group(group):
    for _, error in admin().delete_consumer_groups([group]):
        if error.errno != 0:
            raise error


def offsets(topic):
    source = consumer()
    at = TopicPartition(topic, 0)
    low, high = source.beginning_offsets([at])[at], source.end_offsets([at])[at]
    source.close()
    return {'low': low, 'high': high}


def offset_for_time(topic, timestamp):
    source = consumer()
    at = TopicPartition(topic, 0)
    found = source.offsets_for_times({at: timestamp})[at]
    source.close()
    return -1 if found is None else found.offset


def read_from(topic, offset):
    source = consumer()
    at = TopicPartition(topic, 0)
    source.assign([at])
    next(records(source, 1))
    source.seek(at, offset)
    value = next(records(source, 1)).value.decode()
    source.close()
    return value


def read_to_end(topic, end, count):
    return [record.offset for record in records_to_end(consumer(), topic, end)]


def records_to_end(source, topic, end):
    at = TopicPartition(topic, 0)
    source.assign([at])
    source.seek_to_beginning()
    found = []
    deadline = time.monotonic() + PATIENCE_S
    while source.position(at) < end:
        found += [record for batch in source.poll(200).values() for record in batch]
        if time.monotonic() > deadline:
            raise TimeoutError('it stands at %d of %d' % (source.position(at), end))
    source.close()
    return found


class Token(AbstractTokenProvider):
    def __init__(self, value):
        self.value = value

    def token(self):
        return self.value


def log_in(kafka, webSocket, caFile, mechanism, user, secret):
    options = {'bootstrap_servers': [kafka], 'security_protocol': 'SASL_SSL', 'ssl_cafile': caFile}
    if mechanism == 'OAUTHBEARER':
        given = {'sasl_oauth_token_provider': Token(secret)}
    else:
        given = {'sasl_plain_username': user, 'sasl_plain_password': secret}
    # kafka-python 3 and later retry a wrong password until `bootstrap_timeout_ms` expires, which
    # takes 30 seconds by default.
    if 'bootstrap_timeout_ms' in KafkaConsumer.DEFAULT_CONFIG:
        options['bootstrap_timeout_ms'] = 10000
    client = KafkaConsumer(sasl_mechanism=mechanism, **options, **given)
    try:
        return list(client.topics())
    finally:
        client.close()


HANDLERS = {
    'logIn': log_in,
    'hello': hello,
    'inferredVersion': inferred_version,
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
    'committed': committed,
    'listGroups': list_groups,
    'describeGroup': describe_group,
    'deleteGroup': delete_group,
    'offsets': offsets,
    'offsetForTime': offset_for_time,
    'readFrom': read_from,
    'readToEnd': read_to_end,
}

if __name__ == '__main__':
    serve(HANDLERS)
