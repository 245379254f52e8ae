"""The functions of endings.ts, in Python."""

from __future__ import annotations

import asyncio
import time
from contextlib import contextmanager
from typing import Any, AsyncIterator, Generator, Iterator, TextIO

from czmq_engine import task

LENGTH = 200


def note(log: str, what: str, open: Any = open) -> None:
    """Keeps its own reference to `open`, because it may run while Python exits."""
    with open(log, 'ab') as file:
        file.write(what.encode() + b'\n')


@contextmanager
def resource(log: str, note: Any = note) -> Iterator[None]:
    note(log, 'opened')
    try:
        yield
    finally:
        note(log, 'closed')


def reach_midway(log: str, mode: str) -> bool:
    if mode == 'throws':
        raise ValueError('boom')
    note(log, 'midway')
    return mode != 'returns'


def block(log: str, mode: str) -> None:
    if reach_midway(log, mode):
        while True:
            time.sleep(0.01)


def await_abort(log: str, mode: str) -> bool:
    if reach_midway(log, mode):
        # `close()` interrupts right after it aborts. Wait for that interrupt, so that it cannot hit `finally`
        while mode == 'close' or not task().signal.aborted:
            time.sleep(0.01)
    return bool(task().signal.aborted)


def polite(log: str, mode: str) -> int:
    with resource(log):
        return 0 if await_abort(log, mode) else LENGTH


def busy(log: str, mode: str) -> int:
    with resource(log):
        block(log, mode)
        return LENGTH


def busy_rows(log: str, mode: str) -> Iterator[int]:
    with resource(log):
        for row in range(LENGTH):
            if row == 3:
                block(log, mode)
            yield row


async def async_rows(log: str, mode: str) -> AsyncIterator[int]:
    with resource(log):
        for row in range(LENGTH):
            if row == 3 and reach_midway(log, mode):
                await asyncio.sleep(3600)
            yield row


def rows(log: str, _mode: str) -> Iterator[int]:
    with resource(log):
        yield from range(LENGTH)


def late_file(log: str, mode: str) -> Iterator[int]:
    def read() -> Generator[int, None, None]:
        with resource(log):
            yield from range(LENGTH + 1)

    file = read()
    next(file)
    try:
        await_abort(log, mode)
    except BaseException:
        file.close()
        raise
    return file


def missing_file(log: str, _mode: str) -> TextIO:
    return open(f'{log}-missing')
