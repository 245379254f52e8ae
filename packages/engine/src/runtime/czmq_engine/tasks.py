"""The API for tasks: `from czmq_engine import task`."""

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
    """Reports whether the program has cancelled the task."""

    def __init__(self) -> None:
        self.event = threading.Event()

    @property
    def aborted(self) -> bool:
        return self.event.is_set()

    def wait(self, timeout: float | None = None) -> bool:
        """Waits up to `timeout` seconds for the task to be cancelled, and returns whether it was."""
        return self.event.wait(timeout)


class Task:
    """A running task."""

    def __init__(self, number: float, signal: Signal) -> None:
        self.number, self.signal = number, signal

    def report(self, value: Any) -> None:
        """Sends a value, such as the task's progress, to the caller's `report` callback."""
        frames: list = []
        try:
            text = encode(value, frames)
        except SerializationError as error:
            error.value = 'report'
            raise
        state.engine.send(REPORT, self.number, text, frames)


def task() -> Task:
    """Returns the running task."""
    number = state.engine and state.engine.running()
    if not number:
        raise RuntimeError('task() can only be called while a task runs')
    return state.engine.get_task(number)
