"""Captures the output of tasks."""

from __future__ import annotations

import codecs
import io
import sys
from threading import get_ident

from . import state
from .protocol import (
    LARGE_BYTES,
    OUTPUT,
    write_json,
)

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


class Output(io.TextIOBase):
    """Replaces sys.stdout or sys.stderr. Sends complete and redrawn lines, tagged with their task."""

    encoding = 'utf-8'
    errors = 'backslashreplace'

    def __init__(self, name: str, descriptor: int) -> None:
        self.name, self.descriptor = name, descriptor
        self.mode = 'w'
        # The unterminated line and its task for each thread, so that the lines of different threads do not
        # mix
        self.unsent: dict[int, tuple[float, str]] = {}
        self.buffer = OutputBytes(self)

    def write(self, text: str) -> int:
        if not isinstance(text, str):
            raise TypeError(f'write() argument must be str, not {type(text).__name__}')
        task, start = self.unsent.pop(get_ident(), (state.engine.running(), ''))
        if text.endswith('\n') or '\r' in text or len(start) + len(text) >= LARGE_BYTES:
            self.send(task, start + text)
        elif start or text:
            self.unsent[get_ident()] = task, start + text
        return len(text)

    def send(self, task: float, text: str) -> None:
        state.engine.send(OUTPUT, task, write_json([self.name, text]))

    def flush(self) -> None:
        """Sends the unterminated lines of all threads."""
        for thread in list(self.unsent):
            line = self.unsent.pop(thread, None)
            if line:
                self.send(*line)

    def writable(self) -> bool:
        return True

    def isatty(self) -> bool:
        return False

    def fileno(self) -> int:
        return self.descriptor

    def detach(self) -> Any:
        """Returns the buffer, for a wrapper that replaces this stream."""
        self.flush()
        return self.buffer

    def reconfigure(self, **_: Any) -> None:
        """Does nothing: lines are always sent at once, as UTF-8."""


class OutputBytes(io.BufferedIOBase):
    """Replaces `sys.stdout.buffer` or `sys.stderr.buffer`."""

    def __init__(self, text: Output) -> None:
        self.text = text
        self.decoder = codecs.getincrementaldecoder('utf-8')('backslashreplace')

    def write(self, data: Any) -> int:
        self.text.write(self.decoder.decode(bytes(data)))  # a character may be split across two writes
        return memoryview(data).nbytes

    def flush(self) -> None:
        self.text.flush()

    def close(self) -> None:
        """Only flushes, because any wrapper closes this buffer when it is garbage-collected."""
        self.flush()

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self.text.descriptor


def flush_wrappers() -> None:
    """Flushes any streams with which a task has replaced sys.stdout and sys.stderr."""
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except Exception:  # it is closed, or not a stream at all
            pass
