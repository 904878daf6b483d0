"""Produces a record, joins a group, reads and commits until it has caught up, and leaves.

Usage: client.py URL TOPIC GROUP VALUE
"""
import sys, time, uuid, websocket, flotilla_pb2 as api, group_pb2 as groups
from kafka.record.memory_records import MemoryRecords, MemoryRecordsBuilder

class Fenced(Exception):
    """The member has lost its partitions, and must join again."""

def call(**request):
    for _ in range(100):  # A group's coordinator needs a moment to load.
        socket.send_binary(api.ClientFrame(correlation_id=1, **request).SerializeToString())
        frame = api.ServerFrame.FromString(socket.recv())
        if "COORDINATOR" not in frame.error.name: break
        time.sleep(0.3)
    if frame.error.name in ("FENCED_MEMBER_EPOCH", "STALE_MEMBER_EPOCH", "UNKNOWN_MEMBER_ID"): raise Fenced
    if frame.HasField("error"): sys.exit(f"{frame.error.name}: {frame.error.message}")
    return getattr(frame, frame.WhichOneof("response"))

def call_group(**request):
    response = groups.GroupResponse.FromString(call(group=groups.GroupRequest(**request).SerializeToString()))
    return getattr(response, response.WhichOneof("response"))

def heartbeat(epoch, owned):
    """Sends every field, so that the response always has the assignment."""
    return call_group(consumer_heartbeat=dict(
        group_id=group, member_id=member_id, member_epoch=epoch, rebalance_timeout_ms=60_000,
        topics=dict(names=[topic]), owned=dict(topics=owned)))

def consume(partition, epoch):
    """Reads from the committed offset, and commits. Returns False if there was nothing to read."""
    where = dict(topic=topic, partition=partition)
    committed = call_group(fetch_offsets=dict(group_id=group, partitions=[where])).offsets[0]
    offset = committed.offset if committed.HasField("offset") else call(list_offsets=dict(where, earliest={})).offset
    fetched = call(fetch=dict(where, offset=offset, bytes_min=1, bytes_max=1 << 20, wait_ms_max=500))
    if not fetched.records: return False
    for batch in iter(MemoryRecords(fetched.records).next_batch, None):
        for record in batch:
            if record.offset >= offset: print(f"read {topic}/{partition} at {record.offset}:", (record.value or b"").decode())
        offset = batch.base_offset + batch.last_offset_delta + 1  # A batch can be empty.
    member = dict(group_id=group, member_id=member_id, generation_id=epoch)
    error = call_group(commit_offsets=dict(member=member, offsets=[dict(where, offset=offset)])).partitions[0].error
    if error: sys.exit(error)
    print("committed", offset)
    return True

def run_member():
    epoch, owned = 0, []
    while True:
        response = heartbeat(epoch, owned)
        epoch, assigned = response.member_epoch, list(response.assignment.topics)
        partitions = [partition for one in assigned for partition in one.partitions]
        if assigned != owned:
            owned = assigned  # Everything that was read is committed, so the next heartbeat can confirm this.
            print("assigned", partitions)
        elif not any([consume(partition, epoch) for partition in partitions]):
            if not response.is_pending: return
            time.sleep(0.3)

url, topic, group, value = sys.argv[1:]
member_id = str(uuid.uuid4())
socket = websocket.create_connection(url, subprotocols=["flotilla.v1"], suppress_origin=True, timeout=40)
call(hello=dict(client_name="python", protocol_version_min=1, protocol_version_max=1))

builder = MemoryRecordsBuilder(magic=2, compression_type=0, batch_size=1 << 20)
builder.append(timestamp=None, key=None, value=value.encode())
builder.close()
print("produced at", call(produce=dict(topic=topic, partition=0, records=bytes(builder.buffer()))).base_offset)

while True:
    try:
        run_member()
        heartbeat(-1, [])
        print("left")
        break
    except Fenced:
        print("fenced")
