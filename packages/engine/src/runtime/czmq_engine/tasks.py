"""What tasks can use: `from czmq_engine import task`."""

from __future__ import annotations

import threading

from . import state
from .protocol import (
    REPORT,
    SerializationError,
)
from .values import encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


class Signal:
    """Whether the program has cancelled the task."""

    def __init__(self) -> None:
        self.event = threading.Event()

    @property
    def aborted(self) -> bool:
        return self.event.is_set()

    def wait(self, timeout: float | None = None) -> bool:
        """Waits until the task is cancelled, for so many seconds at most. Returns whether it is."""
        return self.event.wait(timeout)


class Task:
    """The task that runs now."""

    def __init__(self, number: float, signal: Signal) -> None:
        self.number, self.signal = number, signal

    def report(self, value: Any) -> None:
        """Sends a value to the program while the task runs: how far it is, for instance."""
        frames: list = []
        try:
            text = encode(value, frames)
        except SerializationError as error:
            error.value = 'report'
            raise
        state.engine.send(REPORT, self.number, text, frames)


def task() -> Task:
    """Returns the task that runs now."""
    number = state.engine and state.engine.running()
    if not number:
        raise RuntimeError('task() can only be called while a task runs')
    return state.engine.task_of(number)
