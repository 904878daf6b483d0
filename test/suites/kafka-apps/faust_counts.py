"""A Faust application for `npm run suite -- kafka-apps`. It counts the records per key, and prints
each key with its count. Its table is in memory, so it is restored from the changelog topic on every
start. Run it as `faust_counts.py worker --without-web`, with BROKERS and STATE set in the
environment."""
import os
import sys

import faust

app = faust.App(
    'faust',
    broker=['kafka://' + address for address in os.environ['BROKERS'].split(',')],
    datadir=os.environ['STATE'],
    store='memory://',
    topic_partitions=1,
    topic_replication_factor=3,
)
records = app.topic('faust-records', key_type=str, value_type=bytes, value_serializer='raw')
counts = app.Table('counts', default=int, partitions=1)


@app.agent(records)
async def count(stream):
    async for key, _ in stream.items():
        counts[key] += 1
        # Write to the original stdout, because Faust redirects sys.stdout to its log.
        print('%s %d' % (key, counts[key]), file=sys.__stdout__, flush=True)


@app.task
async def report_ready():
    print('ready', file=sys.__stdout__, flush=True)


if __name__ == '__main__':
    sys.exit(app.main())
