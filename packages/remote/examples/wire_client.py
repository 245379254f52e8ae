"""A blocking client of ZeroJSON 2.0, as docs/wire-format.md describes it. It needs pyzmq.

python3 examples/wire_client.py tcp://127.0.0.1:2012 com.foo.stock price '"ZMQ"'
"""

from __future__ import annotations

import json
import math
import sys
import time
from collections import defaultdict, deque
from typing import Any, Callable, Iterator, NamedTuple

import zmq

PART_BYTES = 2**20
STREAM_CREDIT = 256
NUMBERS = {'nan': 'NaN', 'inf': 'Infinity', '-inf': '-Infinity', '-0.0': '-0'}


class RemoteError(Exception):
    def __init__(self, header: dict):
        super().__init__(header['error'])
        self.code = header['code']
        self.header = header


class Tagged(NamedTuple):
    """A tagged value that this client does not convert, such as a date or a reference."""

    tag: str
    v: Any


def encode(value: Any, attachments: list) -> Any:
    if isinstance(value, Tagged):
        return {'$': value.tag, 'v': encode(value.v, attachments)}
    if isinstance(value, bytes):
        attachments.append(value)
        return {'$': 'bin', 'v': [len(attachments) - 1, 'Buffer']}
    if isinstance(value, (list, tuple)):
        return [encode(each, attachments) for each in value]
    if isinstance(value, dict):
        fields = {key: encode(each, attachments) for key, each in value.items()}
        return {'$': 'object', 'v': fields} if '$' in fields else fields
    if isinstance(value, int) and abs(value) >= 2**53:
        return {'$': 'bigint', 'v': str(value)}
    if isinstance(value, float) and repr(value) in NUMBERS:
        return {'$': 'number', 'v': NUMBERS[repr(value)]}
    return value


def decode(value: Any, attachments: list) -> Any:
    if isinstance(value, list):
        return [decode(each, attachments) for each in value]
    if not isinstance(value, dict):
        return value
    tag, v = value.get('$', 'object'), value.get('v') if '$' in value else value
    if tag == 'object':
        return {key: decode(each, attachments) for key, each in v.items()}
    if tag == 'undefined':
        return None
    if tag == 'number':
        return float(v)
    if tag == 'bigint':
        return int(v)
    if tag == 'bin':
        return attachments[v[0]]
    if tag == 'sealed':
        text, *own = (attachments[each] for each in v)
        return decode(json.loads(text), own)
    return Tagged(tag, decode(v, attachments))


class Session:
    """A session with one daemon. `keys` is the client's public and secret key; `timeout` is in seconds."""

    def __init__(self, address: str, keys: tuple | None = None, timeout: float = 5, **hello: Any):
        self.timeout = timeout
        self.last_id = 0
        self._parts: list[bytearray] = []
        self._streams: dict[int, deque] = defaultdict(deque)
        self.socket = zmq.Context.instance().socket(zmq.DEALER)
        self.socket.rcvhwm = 0
        self.socket.linger = 1000
        endpoint, _, server_key = address.partition('#')
        if server_key:
            self.socket.curve_serverkey = server_key.encode()
            self.socket.curve_publickey, self.socket.curve_secretkey = keys or zmq.curve_keypair()
        self.socket.connect(endpoint)
        try:
            self.send('HELLO', {'version': '2.0', 'heartbeat': 10_000, **hello})
            self.welcome, _ = self._reply(None)
        except BaseException:
            self.socket.close(linger=0)
            raise

    def call(self, target: str | Tagged, method: str, *args: Any, **named: Any) -> Any:
        """Calls a method of an interface, or of a reference."""
        if args and named:
            raise TypeError('Pass arguments either by position or by name')
        if isinstance(target, str):
            header = {'interface': target}
        else:
            header = {'object': target.v.get('object', target.v.get('function'))}
        attachments: list = []
        header.update(method=method, args=encode(named or args, attachments))
        return self.request('CALL', header, attachments)

    def request(self, command: str, header: dict, attachments: list | None = None) -> Any:
        self.last_id += 1
        header = {
            'id': self.last_id,
            'ack': self.last_id - 1,
            'ttl': math.ceil(self.timeout * 1000),
            **header,
        }
        self.send(command, header, attachments)
        try:
            reply, frames = self._reply(header['id'])
        except TimeoutError:
            self.send('CANCEL', {'id': header['id']})
            raise
        return decode(reply['result'], frames)

    def items(self, reference: Tagged) -> Iterator:
        """Yields the items of a stream. Each must arrive within the timeout."""
        stream, received = reference.v['stream'], 0
        queue = self._streams[stream]
        try:
            while True:
                self.send('NEXT', {'id': stream, 'from': received, 'credit': STREAM_CREDIT})
                if not queue:
                    self._until(lambda _command, _header: bool(queue))
                command, header, frames = queue.popleft()
                if 'code' in header:
                    raise RemoteError(header)
                if command == 'END':
                    return
                received += len(header['values'])
                yield from decode(header['values'], frames)
        finally:
            del self._streams[stream]
            self.send('CANCEL', {'stream': stream})

    def close(self) -> None:
        self.send('BYE', {})
        self.socket.close()

    def send(self, command: str, header: dict, attachments: list | None = None) -> None:
        frames = [json.dumps(header).encode(), *(attachments or [])]
        large = [index for index, frame in enumerate(frames) if len(frame) > PART_BYTES]
        for index in large:
            frame, frames[index] = frames[index], b''
            for at in range(0, len(frame), PART_BYTES):
                part = {'first': index == large[0] and at == 0, 'at': at, 'size': len(frame)}
                self.send('PART', part, [frame[at : at + PART_BYTES]])
                self._until(lambda command, header: command == 'PART' and 'taken' in header)
        if large:
            short = header if frames[0] else {'id': header.get('id')}
            frames[0] = json.dumps({**short, 'parts': [index - 1 for index in large]}).encode()
        self.socket.send_multipart([b'', command.encode(), *frames])

    def _reply(self, call_id: int | None) -> tuple:
        header, frames = self._until(lambda command, header: command == 'OK' and header.get('id') == call_id)
        if header['code'] != 0:
            raise RemoteError(header)
        return header, frames

    def _until(self, is_awaited: Callable[[str, dict], bool]) -> tuple:
        deadline = time.monotonic() + self.timeout
        while True:
            left = deadline - time.monotonic()
            if left <= 0 or not self.socket.poll(math.ceil(left * 1000)):
                raise TimeoutError(f'No reply within {self.timeout} s')
            command, header, frames = self._receive()
            self._handle(command, header, frames)
            if is_awaited(command, header):
                return header, frames

    def _receive(self) -> tuple:
        _, command, *frames = self.socket.recv_multipart()
        for number in json.loads(frames[0]).get('parts', []):
            frames[number + 1] = bytes(self._parts.pop(0))
        return command.decode(), json.loads(frames[0]), frames[1:]

    def _handle(self, command: str, header: dict, frames: list) -> None:
        if command == 'FAIL':
            raise RemoteError(header)
        if command == 'BYE':
            raise ConnectionError('The daemon has ended')
        if command == 'PING' and 'id' in header:
            self.send('OK', {'id': header['id'], 'code': 0, 'result': None})
        elif command in ('ITEM', 'END') and header['id'] in self._streams:
            self._streams[header['id']].append((command, header, frames))
        elif command == 'PART' and 'taken' not in header:
            if header['first']:
                self._parts.clear()
            if header['at'] == 0:
                self._parts.append(bytearray())
            self._parts[-1] += frames[0]
            self.send('PART', {'taken': True})


def locate(nameserver: str, interface: str, keys: tuple | None = None, timeout: float = 5) -> Session:
    """Opens a session with a service that provides the interface."""
    names = Session(nameserver, keys, timeout)
    try:
        records = names.call('org.pycom.nameserver', 'lookup', interface)
    finally:
        names.close()
    for record in records:
        for address in record['address']:
            try:
                return Session(f'{address}#{record["key"] or ""}', keys, timeout)
            except TimeoutError:
                continue
    raise LookupError(f'No service that provides {interface} has replied; {len(records)} are registered')


if __name__ == '__main__':
    nameserver, interface, method, *texts = sys.argv[1:]
    session = locate(nameserver, interface)
    try:
        print(session.call(interface, method, *map(json.loads, texts)))
    finally:
        session.close()
