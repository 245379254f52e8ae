"""The kinds and the layout of messages: docs/internals/engine.md describes them."""

from __future__ import annotations

import json
import struct

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Tuple

    Message = Tuple[float, float, str, list]  # kind, task, body, frames


DEFINE, RUN, LIST, CALL, CANCEL, INTERRUPT = range(1, 7)
READY, VALUE, VALUES, ERROR, REPORT, DROPPED, OUTPUT = range(16, 23)
STATUS = 24
LOADED, IMPORTING, ITEM = range(26, 29)
PROTOCOL = 3

HEAD_OF_ONE = struct.Struct('<6d')  # number of frames, kind, task, time, engine, size of the first frame
PRIVATE = 3, 4, 5  # descriptors of messages, answers and control records
RECORD = struct.Struct('<2d')  # in the control pipe: kind, task

LARGE = 1 << 16  # frames from this size on are not copied


DEEPEST = 500  # levels of lists and objects in a value
SAFE = 2**53 - 1  # the largest integer that JavaScript's numbers hold exactly
LONGEST_TEXT = 0x1FFFFFE8  # characters in a string of Node.js

parse = json.JSONDecoder().raw_decode
write_json = json.JSONEncoder(separators=(',', ':'), check_circular=False).encode


class SerializationError(TypeError):
    """The error for a value that has no form in JSON and bytes."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason
        self.value = 'result'
        self.place: list[str] = []  # from the inside to the outside

    def __str__(self) -> str:
        return f'{self.value}{"".join(reversed(self.place))} {self.reason}'
