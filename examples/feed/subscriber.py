"""Prints the state of a topic after each update. Usage: subscriber.py TOPIC CHANGES SNAPSHOTS"""

import json
import sys

import zmq

topic = sys.argv[1].encode()
context = zmq.Context()
context.linger = 0
context.rcvtimeo = 5000


def receive_all(socket):
    """Waits for a message, and yields all that are queued, so that a slow reader skips old values."""
    yield socket.recv_multipart()
    while socket.poll(0):
        yield socket.recv_multipart()


def follow_until_gap(changes, snapshots):
    changes.subscribe(topic)
    changes.connect(sys.argv[2])
    changes.recv_multipart()

    snapshots.connect(sys.argv[3])
    snapshots.send(topic)
    values, end = {}, None
    while not end:
        part, *end = snapshots.recv_multipart()
        values.update(json.loads(part))
    epoch, last = end[0].split()
    last = int(last)
    yield values

    while True:
        known = last
        for name, position, *entry in receive_all(changes):
            new_epoch, number = position.split()
            if name != topic or (new_epoch == epoch and int(number) <= last):
                continue
            if new_epoch != epoch or not entry or int(number) > last + 1:
                return

            last += 1
            key, *value = json.loads(entry[0])
            if value:
                values[key] = value[0]
            else:
                values.pop(key, None)
        if last > known:
            yield values


while True:
    with context.socket(zmq.SUB) as changes, context.socket(zmq.DEALER) as snapshots:
        try:
            for values in follow_until_gap(changes, snapshots):
                print(json.dumps(values), flush=True)
        except zmq.Again:
            print('the publisher is silent', file=sys.stderr)
