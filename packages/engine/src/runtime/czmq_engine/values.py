"""Values as JSON, and frames with the bytes of arrays."""

from __future__ import annotations

import importlib
import sys
from math import isfinite, nan

from . import state
from .protocol import (
    write_json,
)
from .state import how_to_install

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable


DEEPEST = 500  # levels of lists and objects in a value
SAFE = 2**53 - 1  # the largest integer that JavaScript's numbers hold exactly


ARRAYS = {
    'Float64Array': 'f8',
    'Float32Array': 'f4',
    'Float16Array': 'f2',
    'Int8Array': 'i1',
    'Int16Array': 'i2',
    'Int32Array': 'i4',
    'BigInt64Array': 'i8',
    'Uint8Array': 'u1',
    'Uint8ClampedArray': 'u1',
    'Uint16Array': 'u2',
    'Uint32Array': 'u4',
    'BigUint64Array': 'u8',
}
NAMES = {code: name for name, code in ARRAYS.items() if name not in ('Uint8ClampedArray', 'Float16Array')}
NAMES['b1'] = 'Uint8Array'
# The letters of the module array, by numpy's. Its 'l' has 4 or 8 bytes, so it is found by its size.
LETTERS = {
    'f8': 'd',
    'f4': 'f',
    'i1': 'b',
    'i2': 'h',
    'i4': 'i',
    'i8': 'q',
    'u1': 'B',
    'u2': 'H',
    'u4': 'I',
    'u8': 'Q',
}

TEXTS = {str, bool, type(None)}
NUMBERS = {int, float, bool}
SCALARS = TEXTS | NUMBERS


class Kwargs(dict):
    """Named arguments. They are the last argument of a task."""


class SerializationError(TypeError):
    """The error for a value that has no form in JSON and bytes."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason
        self.value = 'result'
        self.place: list[str] = []  # from the inside to the outside

    def __str__(self) -> str:
        return f'{self.value}{"".join(reversed(self.place))} {self.reason}'


def encode(value: Any, frames: list) -> str:
    """Returns a value as JSON, and appends the bytes of its arrays to the frames, without a copy if possible."""
    if type(value) is int and -SAFE <= value <= SAFE:
        return repr(value)
    return write_json(to_json_value(value, frames, 0))


def to_json_value(value: Any, frames: list, depth: int) -> Any:
    """Returns what the JSON encoder is to write for a value: the value itself, if it is plain.

    One function for all levels, because Python limits the depth of calls."""
    kind = type(value)
    if kind in TEXTS:
        return value
    if kind is float:
        return value if isfinite(value) else {'$': ['number', not_finite(value)]}
    if kind is int:
        return value if -SAFE <= value <= SAFE else {'$': ['int', str(value)]}
    if depth >= DEEPEST:
        raise SerializationError(f'is nested deeper than {DEEPEST} levels, or contains itself')
    result: Any
    values: Any
    pairs: Any
    if isinstance(value, dict):
        if not all(isinstance(key, str) for key in value):
            return {'$': ['map', to_json_value([*value.items()], frames, depth)]}
        if '__proto__' in value:
            raise SerializationError("has the key '__proto__', which is not allowed")
        values, pairs, result = value.values(), value.items(), {}
    elif isinstance(value, (list, tuple)):
        values, pairs, result = value, enumerate(value), [None] * len(value)
    else:
        return object_to_json(value, frames, depth)
    if is_plain(values):
        result = value
    else:
        try:
            for key, each in pairs:
                result[key] = to_json_value(each, frames, depth + 1)
        except SerializationError as error:
            error.place.append(f'.{key}' if isinstance(key, str) and key.isidentifier() else f'[{key!r}]')
            raise
    return {'$': ['object', result]} if '$' in result and isinstance(value, dict) else result


def is_plain(values: Any) -> bool:
    """Returns whether the JSON encoder can write all these values as they are. This looks at them in C only."""
    kinds = set(map(type, values))
    if kinds <= TEXTS:
        return True
    # The sum is not finite if one of the values is not
    return kinds <= NUMBERS and max(values) <= SAFE and min(values) >= -SAFE and isfinite(sum(values))


def object_to_json(value: Any, frames: list, depth: int) -> Any:
    """Returns what stands for a value that is neither plain nor a list or dict."""
    if isinstance(value, (str, int, float)):  # of a class that extends these: an enum, numpy.float64
        basic = next(each for each in (str, int, float) if isinstance(value, each))
        return to_json_value(basic.__str__(value) if basic is str else basic(value), frames, depth)
    if isinstance(value, (bytes, bytearray, memoryview)):
        frames.append(flat(memoryview(value)))
        return {'$': ['bytes', len(frames)]}
    if isinstance(value, (set, frozenset)):
        return {'$': ['set', to_json_value([*value], frames, depth)]}
    np: Any = sys.modules.get('numpy')
    if np and isinstance(value, np.ndarray):
        return numpy_to_json(value, np, frames)
    if np and isinstance(value, np.generic) and value.dtype.kind in 'biuf':
        return to_json_value(value.item(), frames, depth)
    array: Any = sys.modules.get('array')
    if array and isinstance(value, array.array) and value.typecode in 'bBhHiIlLqQfd':
        kind = ('f' if value.typecode in 'fd' else 'i' if value.typecode.islower() else 'u') + str(
            value.itemsize
        )
        frames.append(flat(memoryview(value)))
        return {'$': ['array', len(frames), NAMES[kind]]}
    datetime: Any = sys.modules.get('datetime')
    if datetime and isinstance(value, datetime.datetime):
        # Not a time: pandas has it
        return {
            '$': [
                'date',
                int(value.timestamp() * 1000 // 1) if value == value else to_json_value(nan, frames, 0),
            ]
        }
    name = type(value).__qualname__
    raise SerializationError(
        f'is {"an" if name[:1] in "AEIOUaeio" else "a"} {name}, which cannot leave the engine. '
        'Keep it under a name, and send what you need of it'
    )


def numpy_to_json(value: Any, np: Any, frames: list) -> dict:
    dtype = value.dtype
    if dtype.str[1:] == 'f2':  # older versions of Node.js have no array for these
        dtype = np.dtype('f4')
    if dtype.str[1:] not in NAMES or isinstance(value, np.ma.MaskedArray):
        what = 'masked array' if isinstance(value, np.ma.MaskedArray) else f'numpy array of {dtype}'
        raise SerializationError(
            f'is a {what}, which JavaScript does not have. Convert it, for instance by its tolist()'
        )
    whole = np.ascontiguousarray(value, dtype.newbyteorder('<'))
    frames.append(flat(memoryview(whole.reshape(-1).view('u1'))))
    shape = [] if value.ndim == 1 else [list(value.shape)]
    return {'$': ['array', len(frames), NAMES[dtype.str[1:]], *shape]}


def flat(view: memoryview) -> memoryview:
    """Returns the bytes of a view, which are copied only if they are not in one piece."""
    if not view.c_contiguous:
        view = memoryview(view.tobytes())
    return view.cast('B') if view.nbytes else memoryview(b'')


def not_finite(value: float) -> str:
    return 'NaN' if value != value else 'Infinity' if value > 0 else '-Infinity'


def decode(value: Any, frames: list) -> Any:
    """Returns a value with everything that `{"$": …}` stands for. Lists and dicts are changed in place."""
    if type(value) is list:
        for index, each in enumerate(value):
            if type(each) is list or type(each) is dict:
                value[index] = decode(each, frames)
    elif type(value) is dict:
        if '$' in value:
            name, *rest = value['$']
            return DECODERS[name](frames, *rest)
        for key, each in value.items():
            if type(each) is list or type(each) is dict:
                value[key] = decode(each, frames)
    return value


def decode_members(frames: list, value: dict) -> dict:
    """Returns a dict whose key '$' means nothing."""
    return {key: decode(each, frames) for key, each in value.items()}


def decode_date(frames: list, ms: Any) -> Any:
    """Returns a datetime in UTC, or None for an invalid Date, whose time is NaN."""
    from datetime import datetime, timedelta, timezone

    if type(ms) is dict:
        return None
    try:
        return datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(milliseconds=ms)
    except OverflowError:
        raise ValueError('Python has no dates before the year 1 and after the year 9999') from None


def decode_array(frames: list, frame: float, name: str, shape: list[int] | None = None) -> Any:
    """Returns a numpy array on the memory of the frame, or an array.array if there is no numpy."""
    data, code = frames[int(frame)], ARRAYS[name]
    np = numpy()
    if np:
        return np.ndarray(shape if shape is not None else len(data) // int(code[1]), '<' + code, data)
    if shape is not None or code not in LETTERS:
        what = 'an array with a shape' if shape is not None else f'a {name}'
        raise TypeError(f'{what} needs numpy. {how_to_install("numpy")}')
    from array import array

    result = array(LETTERS[code])
    result.frombytes(data)
    return result


DECODERS: dict[str, Callable[..., Any]] = {
    'undefined': lambda _: None,
    'number': lambda _, text: float(text),
    'int': lambda _, text: int(text),
    'date': decode_date,
    'map': lambda frames, pairs: {hashable(key): value for key, value in decode(pairs, frames)},
    'set': lambda frames, values: set(map(hashable, decode(values, frames))),
    'bytes': lambda frames, frame: bytes(frames[int(frame)]),
    'array': decode_array,
    'object': decode_members,
    'kwargs': lambda frames, values: Kwargs(decode_members(frames, values)),
}


def hashable(value: Any) -> Any:
    """Returns a value that can be in a set, or be a key: a list becomes a tuple."""
    if type(value) is list:
        return tuple(map(hashable, value))
    try:
        hash(value)
    except TypeError:
        name = type(value).__name__
        raise TypeError(
            f'a {name} can be neither a key of a dict nor in a set, as Map and Set of JavaScript allow'
        ) from None
    return value


def numpy() -> Any:
    """Returns numpy, or None if this interpreter does not have it. The first array imports it."""
    if 'numpy' not in sys.modules:
        try:
            with state.engine.interrupts:  # an import that was interrupted could not be repeated
                importlib.import_module('numpy')
        except ImportError:
            return None
    return sys.modules['numpy']
