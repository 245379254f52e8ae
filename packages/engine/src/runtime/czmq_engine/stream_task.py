"""The one asyncio task in which all steps of an async generator run, as they do in `async for`.

Context variables, `asyncio.timeout` and the cancel scopes of anyio belong to the task that has entered them.
"""

from __future__ import annotations

import asyncio
from typing import Any


class StreamTask:
    def __init__(self) -> None:
        # Both are made in the event loop
        self.task: Any = None
        self.requests: Any = None

    async def run(self, step: Any, is_closing: bool) -> Any:
        """Has the task await a step, and returns its result. Cancelling this cancels the step."""
        loop = asyncio.get_running_loop()
        if self.task is None:
            self.requests = asyncio.Queue()
            self.task = loop.create_task(self.serve())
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
        """Also returns a cancellation that arrived between two steps, such as a timeout. It is for the next step."""
        cancellation = None
        while True:
            try:
                return await self.requests.get(), cancellation
            except asyncio.CancelledError as error:
                # Since Python 3.11, cancellations are counted, and this one will be requested again
                if cancellation is None and hasattr(self.task, 'uncancel'):
                    self.task.uncancel()
                cancellation = error
