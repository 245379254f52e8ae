"""Real Pyro5 for the tests. Each line of stdin is code as a JSON string; each line of stdout is its result."""

from __future__ import annotations

import ast
import collections
import datetime
import decimal
import json
import math
import os
import random
import sys
import threading
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import Pyro5.api as api
import Pyro5.errors as errors
import Pyro5.nameserver
import serpent


class Events(dict[str, threading.Event]):
    """Creates events on first use. With a defaultdict, two threads could each get their own."""

    def __missing__(self, name: str) -> threading.Event:
        return self.setdefault(name, threading.Event())


events = Events()
notes: list[Any] = []


@api.expose
class Lab:
    def __init__(self) -> None:
        self._power = 1
        self._count = 0

    def add(self, a: Any, b: Any = 10) -> Any:
        return a + b

    def echo(self, value: Any) -> Any:
        return value

    def show(self, *args: Any, **kwargs: Any) -> str:
        return repr(args) + (repr(kwargs) if kwargs else '')

    def run(self, code: str, value: Any = None) -> Any:
        return run(code, {'value': value, 'self': self})

    def count(self) -> int:
        self._count += 1
        return self._count

    def wait(self, name: str) -> None:
        events[f'{name} begun'].set()
        events[name].wait(60)

    def items(self, to: int) -> Iterator[int]:
        try:
            yield from range(to)
        finally:
            events[f'items {to}'].set()

    @api.oneway
    def note(self, text: str) -> None:
        events[text].set()

    @property
    def power(self) -> int:
        return self._power

    @power.setter
    def power(self, value: int) -> None:
        self._power = value


class Listener:
    @api.expose
    def call(self, value: Any) -> Any:
        notes.append(value)
        return value


class Guarded(api.Daemon):
    def validateHandshake(self, conn: Any, data: Any) -> Any:
        notes.append(data)
        if data != 'secret':
            raise ValueError('wrong password')
        return 'welcome'


class Resource:
    def close(self) -> None:
        events['resource closed'].set()


class Point:
    def __init__(self, x: int, y: int) -> None:
        self.x = x
        self.y = y


def started(daemon: Any) -> Any:
    threading.Thread(target=daemon.requestLoop, daemon=True).start()
    return daemon


def serve(target: Any = Lab, kind: Any = api.Daemon, **options: Any) -> Any:
    """Returns the URI of an object in a new daemon."""
    return started(kind(**(options or {'host': '127.0.0.1'}))).register(target, force=True)


def served(target: Any) -> Any:
    serve(target)
    return target


def nameserver() -> str:
    uri, daemon, _ = Pyro5.nameserver.start_ns('127.0.0.1', 0, enableBroadcast=False)
    started(daemon)
    return str(uri.location)


def proxy(uri: Any, handshake: Any = 'hello') -> Any:
    made = api.Proxy(uri)
    made._pyroHandshake = handshake
    return made


def caught(action: Callable[[], Any]) -> BaseException | None:
    try:
        action()
    except Exception as error:
        return error
    return None


def run(code: str, own: dict[str, Any] | None = None) -> Any:
    """Runs statements, and returns the value of the last one."""
    tree = ast.parse(code)
    last = tree.body[-1]
    if not isinstance(last, ast.Expr):
        return exec(compile(tree, 'test', 'exec'), names, own)
    tree.body.pop()
    exec(compile(tree, 'test', 'exec'), names, own)
    return eval(compile(ast.Expression(last.value), 'test', 'eval'), names, own)


names = {
    **globals(),
    **{
        each.__name__: each
        for each in (collections, datetime, decimal, errors, math, os, random, serpent, uuid)
    },
}
for line in sys.stdin:
    try:
        result = str(run(json.loads(line)))
    except Exception as error:
        result = f'{type(error).__name__}: {error}'
    print(json.dumps(result), flush=True)
