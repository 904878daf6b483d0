"""The probe (see probe.ts) for librdkafka."""
import os
import sys
import threading
import time

from confluent_kafka import Consumer, Producer


def report(client_id, partition):
    os.write(1, f"{client_id} {partition} {int(time.time() * 1000)}\n".encode())


def produce(client_id, topic, config):
    producer = Producer(config)

    def acknowledged(error, message):
        if error is None:
            report(client_id, message.partition())

    while True:
        for partition in range(3):
            producer.produce(topic, client_id, partition=partition, on_delivery=acknowledged)
        for _ in range(5):
            time.sleep(0.1)
            producer.poll(0)


def consume(client_id, topic, config):
    consumer = Consumer({**config, "group.id": client_id})
    consumer.subscribe([topic])
    while True:
        messages = consumer.consume(10000, 0.1)
        for partition in {one.partition() for one in messages if one.error() is None}:
            report(client_id, partition)


for line in sys.stdin:
    role, client_id, topic, servers = line.split()
    config = {"bootstrap.servers": servers, "client.id": client_id}
    target = produce if role == "produce" else consume
    threading.Thread(target=target, args=(client_id, topic, config), daemon=True).start()
os._exit(0)
