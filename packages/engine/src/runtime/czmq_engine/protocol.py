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

HEAD = struct.Struct('<5d')  # number of frames, kind, task, time, engine
HEAD_OF_ONE = struct.Struct('<6d')  # the same, and the size of the only frame
SIZE = struct.Struct('<d')
PRIVATE = 3, 4, 5  # descriptors of messages, answers and control records
RECORD = struct.Struct('<2d')  # in the control pipe: kind, task

LARGE = 1 << 16  # frames from this size on are not copied


parse = json.JSONDecoder().raw_decode
write_json = json.JSONEncoder(separators=(',', ':'), check_circular=False).encode
