"""Implements the `spin` option. common/spinner.ts follows the same rules for Node.js."""

from __future__ import annotations

import io
from os import readv, sched_yield
from select import select
from time import perf_counter

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


# Spinning stops after this many consecutive waits that outlast the spin time
MAX_MISSES = 4
# After spinning has stopped, one in this many waits spins again as a trial. The other waits are not timed: on
# busy cores, spinning itself makes waits long, so a wait without it proves nothing
WAITS_PER_RETRY = 32


class SpinningSource(io.RawIOBase):
    """Reads a blocking descriptor, and polls it for some time before it blocks."""

    def __init__(self, descriptor: int, microseconds: int) -> None:
        self.descriptor = descriptor
        self.seconds = microseconds / 1e6
        self.misses = 0
        self.skipped = 0

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        self.skipped += 1
        if self.misses < MAX_MISSES or self.skipped == WAITS_PER_RETRY:
            self.skipped = 0
            self.misses = 0 if self.spin() else self.misses + 1
        return readv(self.descriptor, [buffer])

    def spin(self) -> bool:
        """Returns whether data arrived in time."""
        deadline = perf_counter() + self.seconds
        while not select([self.descriptor], (), (), 0)[0]:
            sched_yield()
            if perf_counter() > deadline:
                return False
        return True
