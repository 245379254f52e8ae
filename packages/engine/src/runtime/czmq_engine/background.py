"""Runs the asyncio tasks that the engine's tasks leave behind, as Node.js runs timers."""

from __future__ import annotations

import io
import os
import sys

from . import state
from .streams import STREAM_TASK_NAME

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

EXIT_GRACE_SECONDS = 1  # how long these tasks may delay the exit


def find_background_tasks(loop: Any) -> set:
    if loop is None or loop.is_closed():
        return set()
    return {task for task in sys.modules['asyncio'].all_tasks(loop) if task.get_name() != STREAM_TASK_NAME}


async def wait_for_background_tasks() -> None:
    """Waits until they have ended or the grace period is over. Cancels none, because connections keep some."""
    import asyncio

    loop = asyncio.get_running_loop()
    deadline = loop.time() + EXIT_GRACE_SECONDS
    while loop.time() < deadline:
        tasks = find_background_tasks(loop) - {asyncio.current_task()}
        if not tasks:
            return
        await asyncio.wait(tasks, timeout=deadline - loop.time())


class LoopRun:
    """Runs a loop until `stop` is called, even if a task stops that loop or calls sys.exit."""

    def __init__(self, loop: Any) -> None:
        self.loop = loop
        self.is_over = False

    def run(self) -> None:
        while not self.is_over:
            try:
                self.loop.run_forever()
            except (KeyboardInterrupt, SystemExit):  # asyncio keeps these as the error of their task
                pass

    def stop(self, *_: Any) -> None:
        self.is_over = True
        self.loop.stop()


class IdleSource(io.RawIOBase):
    """Runs the event loop while it waits for data.

    The loop cannot have its own thread, because interrupts and sqlite3 need the main one.
    """

    def __init__(self, source: Any, descriptor: int) -> None:
        self.source = source
        self.descriptor = descriptor

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        loop = state.engine.loop
        if loop and find_background_tasks(loop):
            self.run_until_readable(loop)
        return self.source.readinto(buffer)

    def run_until_readable(self, loop: Any) -> None:
        waiting = LoopRun(loop)
        loop.add_reader(self.descriptor, waiting.stop)
        waiting.run()
        loop.remove_reader(self.descriptor)
        os.set_blocking(self.descriptor, True)  # uvloop makes it non-blocking
