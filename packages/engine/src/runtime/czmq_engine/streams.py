"""Generators whose items a program reads. They run only when it asks for more, so other tasks run in between."""

from __future__ import annotations

from time import perf_counter

from . import state
from .protocol import ITEM, SerializationError
from .tasks import Task
from .values import encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# Limits of one request: items, bytes and seconds
MOST_ITEMS, MOST_BYTES, LONGEST = 32, 1_000_000, 0.005
END = object()


class Streams:
    def __init__(self) -> None:
        # A generator is the same task throughout, though each request has another number
        self.open_streams: dict[str, tuple[Any, Task]] = {}

    def open(self, key: str, source: Any) -> None:
        if hasattr(source, '__aiter__'):
            steps = source.__aiter__()
        elif hasattr(source, '__iter__') and not isinstance(source, (str, bytes, dict)):
            steps = iter(source)
        else:
            raise TypeError(
                f'stream() needs a generator, but the function returned a value of type {type(source).__name__}'
            )
        self.open_streams[key] = steps, state.engine.task_of(state.engine.running())

    def pull(self, key: str) -> bool:
        """Sends the next items. Returns whether the generator has ended."""
        engine = state.engine
        steps, task = self.open_streams[key]
        engine.resume(task)
        end, size = perf_counter() + LONGEST, 0
        for _ in range(MOST_ITEMS):
            item = next_item(steps)
            if item is END:
                del self.open_streams[key]
                return True
            frames: list = []
            try:
                text = encode(item, frames)
            except SerializationError as error:
                error.value = 'item'
                raise
            engine.send(ITEM, task.number, text, frames)
            size += len(text) + sum(map(len, frames))
            if size >= MOST_BYTES or perf_counter() >= end:
                break
        return False

    def close(self, key: str) -> None:
        if key not in self.open_streams:
            return
        steps, task = self.open_streams.pop(key)
        state.engine.resume(task)
        task.signal.event.set()
        if hasattr(steps, 'aclose'):
            state.engine.settle(steps.aclose())
        elif hasattr(steps, 'close'):
            steps.close()


def next_item(steps: Any) -> Any:
    if not hasattr(steps, '__anext__'):
        return next(steps, END)
    try:
        return state.engine.settle(steps.__anext__())
    except StopAsyncIteration:
        return END
