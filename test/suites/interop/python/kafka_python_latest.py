"""The kafka-python 3 client for `npm run suite -- interop`. Unlike release 2.0, it negotiates API
versions and supports transactions. Its admin client also has different method names and results."""
from kafka import KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType
from kafka.structs import OffsetAndMetadata

from kafka_python import HANDLERS, PATIENCE_S, admin, consumer, records_to_end, settings
from lines import serve


def describe_topic(topic):
    partitions = admin().describe_topics([topic])[0]['partitions']
    return [{'leader': one['leader_id'], 'replicas': one['replica_nodes'], 'isr': one['isr_nodes']}
            for one in sorted(partitions, key=lambda one: one['partition_index'])]


def describe_configs(topic):
    resource = ConfigResource(ConfigResourceType.TOPIC, topic)
    described = admin().describe_configs([resource], config_filter='all')
    return {name: entry['value'] for name, entry in described['topic'][topic].items()}


def list_groups():
    return [group['group_id'] for group in admin().list_groups()]


def describe_group(group):
    return str(admin().describe_groups([group])[group]['group_state'])


def delete_group(group):
    answer = admin().delete_groups([group])[group]
    if answer != 'OK':
        raise RuntimeError('the group was not deleted: %s' % (answer,))


TRANSACTIONAL = {}


def begin_transaction(producer, transactionalId, topic, values, group=None, input=None, offset=None):
    if producer not in TRANSACTIONAL:
        TRANSACTIONAL[producer] = KafkaProducer(transactional_id=transactionalId, **settings())
        TRANSACTIONAL[producer].init_transactions()
    sink = TRANSACTIONAL[producer]
    sink.begin_transaction()
    for partition, value in enumerate(values):
        sink.send(topic, value.encode(), partition=partition).get(PATIENCE_S)
    if group is not None:
        sink.send_offsets_to_transaction({TopicPartition(input, 0): OffsetAndMetadata(offset, '')}, group)


def end_transaction(producer, commit):
    sink = TRANSACTIONAL[producer]
    (sink.commit_transaction if commit else sink.abort_transaction)()


def read_committed(topic, end, count):
    source = consumer(isolation_level='read_committed')
    return [record.value.decode() for record in records_to_end(source, topic, end)]


serve({
    **{name: run for name, run in HANDLERS.items() if name != 'inferredVersion'},
    'describeTopic': describe_topic,
    'describeConfigs': describe_configs,
    'listGroups': list_groups,
    'describeGroup': describe_group,
    'deleteGroup': delete_group,
    'beginTransaction': begin_transaction,
    'endTransaction': end_transaction,
    'closeProducer': lambda producer: TRANSACTIONAL.pop(producer).close(),
    'readCommitted': read_committed,
})
