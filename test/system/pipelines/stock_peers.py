"""The peers of pyzmq. stock-peers.ts has the protocol."""

import contextlib
import json
import os
import sys
import threading
import time
from typing import Any

import zmq

POLL_MS = 100

context = zmq.Context()
stops: dict[int, threading.Event] = {}


def serve(order: dict[str, Any], stop: threading.Event) -> None:
    with context.socket(getattr(zmq, order['type'].upper())) as socket:
        socket.setsockopt(zmq.LINGER, 0)
        socket.setsockopt(zmq.RCVHWM, 1)
        socket.setsockopt(zmq.RCVBUF, 65536)
        (socket.connect if order['connects'] else socket.bind)(order['address'])

        read = 0
        while not stop.is_set():
            if not socket.poll(POLL_MS):
                continue
            frame = socket.recv()
            number = int(frame) if len(frame) == order['size'] else 'damaged'
            os.write(1, f'{order["id"]} {number}\n'.encode())
            if order['type'] != 'Pull':
                with contextlib.suppress(zmq.Again):
                    socket.send(b'reply', zmq.NOBLOCK)
            read += 1
            if read % order['step'] == 0:
                time.sleep(order['pause'] / 1000)


for line in sys.stdin:
    order = json.loads(line)
    if 'type' in order:
        stops[order['id']] = threading.Event()
        threading.Thread(target=serve, args=(order, stops[order['id']]), daemon=True).start()
    else:
        stops.pop(order['id']).set()
