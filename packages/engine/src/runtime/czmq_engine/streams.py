"""The generators behind `stream()`. They run only when the program requests items, between other tasks."""

from __future__ import annotations

import signal
from time import perf_counter

from . import state
from .protocol import ITEM, SerializationError
from .values import encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    from .stream_task import StreamTask

# The limits for one `pull` request
BASE_PULL_ITEMS, MAX_PULL_ITEMS, MAX_PULL_BYTES, MAX_PULL_SECONDS = 32, 512, 1_000_000, 0.005
PROMPT_PULL_SECONDS = 0.005  # a reader keeps up if it sends its next request within this time
# The time for closing all streams at exit. After 5 s the engine is killed, and its files are not flushed
EXIT_CLOSE_SECONDS = 3
END = object()
STREAM_TASK_NAME = 'czmq-stream'  # the name of the asyncio task that runs an async generator


class Streams:
    """The open streams by key. Each runs in its own context."""

    def __init__(self) -> None:
        self.open_streams: dict[str, Stream] = {}

    def open(self, key: str, make: Callable[[], Any]) -> None:
        stream = Stream()
        try:
            stream.context.run(stream.open, make)
        except BaseException:
            stream.end()
            raise
        self.open_streams[key] = stream

    def pull(self, key: str) -> bool:
        """Sends the next items. Returns whether the generator has ended."""
        stream = self.open_streams[key]
        state.engine.resume(stream.task)
        has_ended = stream.context.run(stream.pull)
        if has_ended:
            self.open_streams.pop(key).end()
        return has_ended

    def close(self, key: str) -> None:
        stream = self.open_streams.pop(key, None)
        if stream is None:
            return
        state.engine.resume(stream.task)
        try:
            stream.context.run(stream.close)
        finally:
            stream.end()

    def close_at_exit(self) -> None:
        """Closes the open streams before Python removes built-ins, such as `open`, that `finally` may use."""
        if not self.open_streams:
            return
        signal.signal(signal.SIGALRM, interrupt_closing)
        signal.alarm(EXIT_CLOSE_SECONDS)
        try:
            self.close_all()
        except KeyboardInterrupt:
            print_error()
        finally:
            signal.alarm(0)

    def close_all(self) -> None:
        for stream in self.open_streams.values():
            try:
                stream.context.run(stream.close_without_waiting)
            except (Exception, SystemExit):
                print_error()


def interrupt_closing(*_: Any) -> None:
    raise KeyboardInterrupt(f'The open generators did not close within {EXIT_CLOSE_SECONDS} s')


def print_error() -> None:
    import traceback

    traceback.print_exc()


class Stream:
    def __init__(self) -> None:
        from contextvars import copy_context

        self.context = copy_context()
        # The generator keeps one task object, although each request has a new number
        self.task = state.engine.get_task(state.engine.running())
        self.steps: Any = None
        self.asyncio_task: StreamTask | None = None
        self.streak = 0  # the number of items that were sent since the reader last failed to keep up
        self.pulled_at = 0.0  # when the last item was sent

    def open(self, make: Callable[[], Any]) -> None:
        state.engine.enter_stream(self.task)
        source = make()
        if hasattr(type(source), '__await__'):
            source = self.wait_for(source)
        if hasattr(source, '__aiter__'):
            self.steps = source.__aiter__()
        elif hasattr(source, '__iter__') and not isinstance(source, (str, bytes, dict)):
            self.steps = iter(source)
        else:
            raise TypeError(
                f'stream() needs a generator, but the function returned a value of type {type(source).__name__}'
            )

    def pull(self) -> bool:
        start, size = perf_counter(), 0
        if start - self.pulled_at > PROMPT_PULL_SECONDS:
            self.streak = 0
        # Send more than the base only to a reader that keeps up. Its first two requests do not show that
        max_items = min(MAX_PULL_ITEMS, max(BASE_PULL_ITEMS, self.streak // 2))

        for _ in range(max_items):
            item = self.next_item()
            if item is END:
                return True
            frames: list = []
            try:
                text = encode(item, frames)
            except SerializationError as error:
                error.value = 'item'
                raise
            state.engine.send(ITEM, self.task.number, text, frames)
            size += len(text) + sum(map(len, frames))
            self.streak += 1
            self.pulled_at = perf_counter()
            if size >= MAX_PULL_BYTES or self.pulled_at - start >= MAX_PULL_SECONDS:
                break
        return False

    def next_item(self) -> Any:
        if not hasattr(self.steps, '__anext__'):
            return next(self.steps, END)
        try:
            return self.wait_for(self.steps.__anext__())
        except StopAsyncIteration:
            return END

    def close(self) -> None:
        self.task.signal.event.set()
        if hasattr(self.steps, 'aclose'):
            self.wait_for(self.steps.aclose(), is_closing=True)
        elif hasattr(self.steps, 'close'):
            self.steps.close()

    def close_without_waiting(self) -> None:
        """Runs an async generator only up to its next `await`, because waiting could block the exit."""
        if hasattr(self.steps, 'aclose'):
            self.task.signal.event.set()
            next(self.steps.aclose().__await__(), None)
        else:
            self.close()

    def wait_for(self, awaitable: Any, *, is_closing: bool = False) -> Any:
        if self.asyncio_task is None:
            from .stream_task import StreamTask

            self.asyncio_task = StreamTask(STREAM_TASK_NAME)
        return state.engine.settle(self.asyncio_task.run(awaitable, is_closing))

    def end(self) -> None:
        if self.asyncio_task:
            self.asyncio_task.end()
