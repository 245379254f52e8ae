"""The Python side of pyro.ts: `serve`, or a caller, as `KIND ADDRESS SERIALIZER WORK`."""

from __future__ import annotations

import json
import sys
import threading
import time
from collections.abc import Callable
from typing import Any


def serve() -> None:
    import Pyro5.api

    @Pyro5.api.expose
    class Bench:
        def add(self, a: int, b: int) -> int:
            return a + b

        def echo(self, value: Any) -> Any:
            return value

    daemon = Pyro5.api.Daemon('127.0.0.1')
    print(daemon.register(Bench), flush=True)
    threading.Thread(target=daemon.requestLoop, daemon=True).start()


def pyro(uri: str, serializer: str, work: str) -> Callable[[], Any]:
    import Pyro5.api

    Pyro5.api.config.SERIALIZER = serializer
    proxy = Pyro5.api.Proxy(uri)

    def connect() -> None:
        with Pyro5.api.Proxy(uri) as own:
            own.add(1, 2)

    return connect if work == 'connect' else lambda: proxy.add(1, 2)


def pyzmq(address: str) -> Callable[[], Any]:
    import zmq

    socket = zmq.Context.instance().socket(zmq.REQ)
    socket.connect(address)

    def add() -> None:
        request = {'version': '1.0', 'interface': 'bench', 'method': 'add', 'args': {'a': 1, 'b': 2}}
        socket.send_multipart([b'CALL', json.dumps(request).encode()])
        assert json.loads(socket.recv_multipart()[1])['result'] == 3

    return add


if sys.argv[1] == 'serve':
    serve()
else:
    call = pyro(*sys.argv[2:]) if sys.argv[1] == 'pyro' else pyzmq(sys.argv[2])
for line in sys.stdin:
    for _ in range(int(line)):
        call()
    print(time.process_time_ns() // 1000, flush=True)
