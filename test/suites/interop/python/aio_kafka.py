"""The aiokafka client for `npm run suite -- interop`. aiokafka does not send a client software
name, and uses the same producer epoch for all of its transactions."""
import asyncio
import contextlib
import sys

import aiokafka
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka import codec as codecs
from aiokafka.admin import AIOKafkaAdminClient

from lines import corpus, serve, shown

BOOTSTRAP = sys.argv[1].split(',')
PATIENCE_S = 30
CODECS = ['none'] + [name for name in ('gzip', 'snappy', 'lz4', 'zstd')
                     if getattr(codecs, 'has_' + name)()]
# Transactional producers, which stay open between requests.
PRODUCERS = {}


def consumer(*topics, group=None, **more):
    return AIOKafkaConsumer(*topics, bootstrap_servers=BOOTSTRAP, group_id=group, enable_auto_commit=False,
                            auto_offset_reset='earliest', fetch_max_wait_ms=100, **more)


@contextlib.asynccontextmanager
async def assigned(topic, **more):
    async with consumer(**more) as source:
        at = TopicPartition(topic, 0)
        source.assign([at])
        yield source, at


async def hello():
    return {'version': aiokafka.__version__, 'writes': CODECS, 'reads': CODECS}


async def produce(topic, codec, path, maxBytes=None, idempotent=False):
    more = {} if maxBytes is None else {'max_request_size': maxBytes}
    async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP, acks='all', linger_ms=20, enable_idempotence=idempotent,
                                compression_type=None if codec == 'none' else codec, **more) as producer:
        await asyncio.gather(*[await producer.send(topic, value, key, headers=headers, timestamp_ms=timestamp)
                               for key, value, headers, timestamp in corpus(path)])


async def read(topics, maxBytes=None):
    found = {topic: [] for topic in topics}
    async with consumer() as source:
        source.assign([TopicPartition(topic, 0) for topic in topics])
        for _ in range(sum(topics.values())):
            record = await source.getone()
            found[record.topic].append(shown(record.offset, record.timestamp, record.key, record.value,
                                             record.headers))
    return found


async def consume_group(topic, group, count):
    values = []
    async with consumer(topic, group=group) as source:
        while len(values) < count:
            record = await source.getone()
            values.append(record.value.decode())
            await source.commit({TopicPartition(record.topic, record.partition): record.offset + 1})
    return values


async def committed(topic, group, partitions):
    async with consumer(group=group) as source:
        found = [await source.committed(TopicPartition(topic, at)) for at in range(partitions)]
    return [-1 if offset is None else offset for offset in found]


async def list_groups():
    admin = AIOKafkaAdminClient(bootstrap_servers=BOOTSTRAP)
    await admin.start()
    try:
        return [group[0] for group in await admin.list_consumer_groups()]
    finally:
        await admin.close()


async def offsets(topic):
    async with assigned(topic) as (source, at):
        return {'low': (await source.beginning_offsets([at]))[at], 'high': (await source.end_offsets([at]))[at]}


async def offset_for_time(topic, timestamp):
    async with assigned(topic) as (source, at):
        found = (await source.offsets_for_times({at: timestamp}))[at]
    return -1 if found is None else found.offset


async def read_from(topic, offset):
    async with assigned(topic) as (source, at):
        await source.getone()
        source.seek(at, offset)
        return (await source.getone()).value.decode()


async def records_to_end(topic, end, **more):
    found = []
    async with assigned(topic, **more) as (source, at):
        while await source.position(at) < end:
            found += (await source.getmany(timeout_ms=200)).get(at, [])
    return found


async def read_to_end(topic, end, count):
    return [record.offset for record in await records_to_end(topic, end)]


async def read_committed(topic, end, count):
    return [record.value.decode() for record in await records_to_end(topic, end, isolation_level='read_committed')]


async def begin_transaction(producer, transactionalId, topic, values, group=None, input=None, offset=None):
    if producer not in PRODUCERS:
        PRODUCERS[producer] = AIOKafkaProducer(bootstrap_servers=BOOTSTRAP, transactional_id=transactionalId)
        await PRODUCERS[producer].start()
    sink = PRODUCERS[producer]
    await sink.begin_transaction()
    for partition, value in enumerate(values):
        await sink.send_and_wait(topic, value.encode(), partition=partition)
    if group is not None:
        await sink.send_offsets_to_transaction({TopicPartition(input, 0): offset}, group)


async def end_transaction(producer, commit):
    sink = PRODUCERS[producer]
    await (sink.commit_transaction if commit else sink.abort_transaction)()


async def close_producer(producer):
    await PRODUCERS.pop(producer).stop()


LOOP = asyncio.new_event_loop()


def blocking(handler):
    return lambda **args: LOOP.run_until_complete(asyncio.wait_for(handler(**args), PATIENCE_S))


serve({name: blocking(handler) for name, handler in {
    'hello': hello,
    'produce': produce,
    'read': read,
    'consumeGroup': consume_group,
    'committed': committed,
    'listGroups': list_groups,
    'offsets': offsets,
    'offsetForTime': offset_for_time,
    'readFrom': read_from,
    'readToEnd': read_to_end,
    'readCommitted': read_committed,
    'beginTransaction': begin_transaction,
    'endTransaction': end_transaction,
    'closeProducer': close_producer,
}.items()})
