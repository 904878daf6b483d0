"""Sends COUNT records of 900 KB with default settings, and prints how many were acknowledged."""
import sys

from confluent_kafka import Producer

brokers, topic, count = sys.argv[1:]
errors = []
producer = Producer({"bootstrap.servers": brokers})
for _ in range(int(count)):
    producer.produce(topic, bytes(900_000), on_delivery=lambda error, _: errors.append(error))
producer.flush()
print(sum(error is None for error in errors))
