"""Runs all steps of an async generator in a single asyncio task, as `async for` does.

This matters because context variables, `asyncio.timeout` and anyio's cancel scopes belong to the task that
entered them.
"""

from __future__ import annotations

import asyncio
from typing import Any


class StreamTask:
    def __init__(self, name: str) -> None:
        self.name = name
        # Both are created inside the event loop
        self.task: Any = None
        self.requests: Any = None

    async def run(self, step: Any, is_closing: bool) -> Any:
        """Awaits a step in the stream's task. Cancelling this call cancels the step."""
        loop = asyncio.get_running_loop()
        if self.task is None:
            self.requests = asyncio.Queue()
            self.task = loop.create_task(self.serve(), name=self.name)
        reply = loop.create_future()
        self.requests.put_nowait((step, is_closing, reply))
        try:
            value, error = await asyncio.shield(reply)
        except asyncio.CancelledError:
            self.task.cancel()
            value, error = await reply
        if error is not None:
            raise error
        return value

    def end(self) -> None:
        if self.task is not None:
            self.task.get_loop().call_soon_threadsafe(self.requests.put_nowait, None)

    async def serve(self) -> None:
        while True:
            request, cancellation = await self.next_request()
            if request is None:
                return
            step, is_closing, reply = request
            if cancellation is not None and not is_closing:
                self.task.cancel(*cancellation.args)
            try:
                result: tuple[Any, Any] = await step, None
            except BaseException as error:
                result = None, error
            reply.set_result(result)

    async def next_request(self) -> tuple[Any, asyncio.CancelledError | None]:
        """Returns the next request, and any cancellation that arrived between two steps."""
        cancellation = None
        while True:
            try:
                return await self.requests.get(), cancellation
            except asyncio.CancelledError as error:
                # Python 3.11 and later count cancellations. Undo this one, because `serve` requests it again
                if cancellation is None and hasattr(self.task, 'uncancel'):
                    self.task.uncancel()
                cancellation = error
