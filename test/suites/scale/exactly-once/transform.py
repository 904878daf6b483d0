"""Copies each record from the topic "input" to the topic "output" in a transaction, using
librdkafka. After a failure, it prints a line and starts over with new clients. The only argument is
the list of bootstrap servers."""
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer

GROUP = 'transform'
PARTITIONS = 3
# How long to pause before each commit, so that a transaction is usually open when the test kills a
# process.
WORK_S = 0.03
COMMON = {'bootstrap.servers': sys.argv[1], 'log_level': 0}


def work(consumer):
    producer = Producer({**COMMON, 'transactional.id': GROUP})
    producer.init_transactions()
    consumer.subscribe(['input'])
    while True:
        messages = [one for one in consumer.consume(500, 0.05) if not one.error()]
        if not messages:
            continue
        producer.begin_transaction()
        for one in messages:
            producer.produce('output', b'copy of ' + one.value(), partition=one.offset() % PARTITIONS)
        producer.flush()
        producer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                             consumer.consumer_group_metadata())
        time.sleep(WORK_S)
        producer.commit_transaction()


while True:
    member = Consumer({**COMMON, 'group.id': GROUP, 'group.instance.id': 'only', 'enable.auto.commit': False,
                       'auto.offset.reset': 'earliest', 'fetch.wait.max.ms': 100})
    try:
        work(member)
    except KafkaException as error:
        print(error, flush=True)
        member.close()
