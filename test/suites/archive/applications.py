"""Produces to a topic and consumes it with librdkafka and prints each event.

A line on stdin stops the producer, and the end of stdin stops the program.
"""
import json
import select
import sys

from confluent_kafka import Consumer, KafkaException, Producer

servers, topic = sys.argv[1:3]
common = {"bootstrap.servers": servers, "topic.metadata.refresh.interval.ms": 2000}


def report(kind, value):
    print(json.dumps([kind, value]), flush=True)


def delivered(error, message):
    if error is None:
        report("acked", message.value().decode())


def new_producer():
    return Producer({**common, "enable.idempotence": True, "message.timeout.ms": 10000})


producer = new_producer()
consumer = Consumer({**common, "group.id": "librdkafka", "auto.offset.reset": "earliest", "auto.commit.interval.ms": 500})
consumer.subscribe([topic])
count = 0
is_producing = True
while True:
    if select.select([sys.stdin], [], [], 0.005)[0]:
        if not sys.stdin.readline():
            break
        is_producing = False
    try:
        if is_producing:
            count += 1
            producer.produce(topic, f"librdkafka-{count}", on_delivery=delivered)
        producer.poll(0)
    except (KafkaException, SystemError) as error:
        if isinstance(error, SystemError) or error.args[0].fatal() or "FATAL" in error.args[0].name():
            report("fatal", str(error.__cause__ or error))
            producer = new_producer()
    for message in consumer.consume(500, 0):
        if message.error() is None:
            report("handled", message.value().decode())
