"""Repeats a cancellation that `asyncio.wait_for` drops because its result is ready (CPython's issue 86296).

Only a trace function can tell that case from a task that has caught the cancellation and is cleaning up.
Python 3.12 has no such fault, so this file can be removed with the support for 3.11.
"""

from __future__ import annotations

import sys

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

MAX_TRACED_CALLS = 100_000  # tracing slows a task's cleanup, which has only a second


def watch_wait_for(task: float) -> None:
    """Watches `wait_for` until the interrupted task has ended, unless a debugger or the like is tracing.

    Not for an interrupt inside a coroutine: its end often completes what `wait_for` awaits, such as a
    `gather`, and a repeated cancellation would then cut the cleanup that follows.
    """
    if sys.version_info >= (3, 12) or sys.gettrace():
        return
    asyncio: Any = sys.modules['asyncio']
    code = getattr(asyncio.tasks.wait_for, '__code__', None)
    sys.settrace(Tracer(task, asyncio, code).on_call)


class Tracer:
    def __init__(self, task: float, asyncio: Any, code: Any) -> None:
        self.task, self.asyncio, self.code = task, asyncio, code
        self.calls = 0
        self.repeated: set[Any] = set()  # the asyncio tasks that have lost a cancellation
        self.overdue: set[Any] = set()  # those that have lost it again in their current step

    def on_call(self, frame: Any, *_: Any) -> Any:
        self.calls += 1
        if self.calls > MAX_TRACED_CALLS or state.engine.current != self.task:
            sys.settrace(None)
        return self.on_event if frame.f_code is self.code else None

    def on_event(self, frame: Any, event: str, argument: Any) -> Any:
        awaited = frame.f_locals.get('fut')  # the first parameter of wait_for
        if not self.asyncio.isfuture(awaited):
            return self.on_event
        if event == 'exception' and self.is_dropped(argument, awaited):
            self.repeat(self.asyncio.current_task())
        elif event == 'return' and self.overdue and self.asyncio.current_task() in self.overdue:
            # Work that never waits, such as reading a full queue, would outrun each cancellation
            awaited.cancel()
        return self.on_event

    def is_dropped(self, raised: Any, awaited: Any) -> bool:
        kind, _, traceback = raised
        if kind is not self.asyncio.CancelledError or traceback.tb_next:
            return False
        return awaited.done() and not awaited.cancelled() and not awaited.exception()

    def repeat(self, task: Any) -> None:
        task.cancel()
        if task in self.repeated:
            self.overdue.add(task)
            task.get_loop().call_soon(self.overdue.discard, task)
        self.repeated.add(task)
