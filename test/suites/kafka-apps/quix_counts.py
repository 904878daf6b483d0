"""A Quix Streams application for `npm run suite -- kafka-apps`. It counts the records per key, and
writes each key with its count. It reads the broker addresses from the environment variable BROKERS,
and the location of its state from STATE."""
import os

from quixstreams import Application

app = Application(
    broker_address=os.environ['BROKERS'],
    consumer_group='quix',
    auto_offset_reset='earliest',
    state_dir=os.environ['STATE'],
    commit_every=10,
)
records = app.topic('quix-records', key_deserializer='str', value_deserializer='str')


def count(value, key, timestamp, headers, state):
    total = state.get('total', 0) + 1
    state.set('total', total)
    print('%s %d' % (key, total), flush=True)


app.dataframe(records).update(count, stateful=True, metadata=True)
app.run()
