"""With `concurrency`, each stream has a thread of its own, because a generator may hold what belongs to one thread."""

from __future__ import annotations

import threading
from queue import SimpleQueue

from .protocol import CALL, RUN, parse

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Callable

    from .protocol import Message


class StreamThreads:
    def __init__(self, handle: Callable[..., None], is_open: Callable[[str], bool]) -> None:
        self.handle, self.is_open = handle, is_open
        self.generators: set[float] = set()  # the numbers of functions that open streams
        self.inboxes: dict[str, SimpleQueue] = {}

    def define(self, number: float, body: str) -> None:
        if '"stream"' in body and parse(body)[0].get('use') == 'stream':
            self.generators.add(number)
        else:
            self.generators.discard(number)

    def inbox_for(self, kind: float, body: str) -> SimpleQueue | None:
        """Returns None unless the message opens a stream, or is for an open one."""
        if kind == CALL and body.startswith(('["pull",', '["close",')):
            key = parse(body)[0][1]
            return self.inboxes.get(key) if self.is_open(key) else None
        if kind != RUN or not self.generators:
            return None
        # The body is [function,["key",…
        number, end = parse(body, 1)
        return self.start(parse(body, end + 2)[0]) if number in self.generators else None

    def start(self, key: str) -> SimpleQueue:
        inbox = self.inboxes[key] = SimpleQueue()
        threading.Thread(target=self.serve, args=(key, inbox), daemon=True).start()
        return inbox

    def dispatch(self, message: Message) -> None:
        """Returns when the message is handled, so no more tasks run at once than there are calling threads."""
        inbox = self.inbox_for(message[0], message[2])
        if inbox is None:
            self.handle(*message)
            return
        handled = threading.Event()
        inbox.put((message, handled))
        handled.wait()

    def serve(self, key: str, inbox: SimpleQueue) -> None:
        while True:
            message, handled = inbox.get()
            self.handle(*message)
            handled.set()
            if not self.is_open(key):
                break
        del self.inboxes[key]
