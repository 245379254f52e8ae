"""Gives each call of a map the `args` that the program has passed. See runtime/extra-args.ts for the rules."""

from __future__ import annotations

import marshal
import threading
from functools import partial

from .decoding import Kwargs
from .values import SCALAR_TYPES, encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

MAX_COPIED_VALUES = 500  # the same as in message/definition.ts
IMMUTABLE_TYPES = SCALAR_TYPES | {bytes}
NO_ITEM = object()  # an item of kwargs() arrives as named arguments instead


class ChangedArgs(RuntimeError):
    code = 'CZMQ_ENGINE_CHANGED_ARGS'


class ExtraArgs:
    """Has a function for each argument, which returns the argument's value for the next call."""

    def __init__(self, values: list, decode_again: Callable[[], list], *, copies_all: bool) -> None:
        self.copies_all = copies_all
        named = values.pop() if values and type(values[-1]) is Kwargs else {}
        self.fixed = (values, named) if {*map(type, [*values, *named.values()])} <= IMMUTABLE_TYPES else None
        self.large: dict[str, LargeArgument] = {}
        self.positional = [
            self.prepare(f'args[{index}]', value, lambda index=index: decode_again()[index])
            for index, value in enumerate(values)
        ]
        self.named = {
            name: self.prepare(
                f'args[{len(values)}].{name}', value, lambda name=name: decode_again()[-1][name]
            )
            for name, value in named.items()
        }

    def prepare(self, place: str, value: Any, decode_again: Callable[..., Any]) -> Callable[[], Any]:
        if self.copies_all or count_values(value) <= MAX_COPIED_VALUES:
            return make_copier(value)
        self.large[place] = LargeArgument(value, decode_again)
        return self.large[place].take

    def bind(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Returns a function that passes the arguments after its own. The usual cases are the fastest."""
        positional, named = self.positional, self.named
        if self.fixed is not None:
            values, named_values = self.fixed
            return lambda *own, **own_named: function(*own, *values, **own_named, **named_values)
        if not named and len(positional) == 1:
            [take] = positional
            return lambda *own, **own_named: function(*own, take(), **own_named)
        return lambda *own, **own_named: function(
            *own,
            *[take() for take in positional],
            **own_named,
            **{name: take() for name, take in named.items()},
        )

    def bind_after_item(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Like `bind`, for `map`. Without `*own`, the usual call with one argument takes a fifth less time."""
        bound = self.bind(function)
        if self.named or len(self.positional) != 1:
            return bound
        [take] = self.positional
        return lambda item=NO_ITEM, /, **named: bound(**named) if item is NO_ITEM else function(item, take())

    def check_unchanged(self) -> None:
        for place, argument in self.large.items():
            if argument.state == 'shared' and argument.has_changed():
                raise ChangedArgs(place)


class LargeArgument:
    """An argument that the calls share, unless the first call changes it."""

    def __init__(self, value: Any, decode_again: Callable[[], Any]) -> None:
        self.value = value
        self.decode_again = decode_again
        self.fingerprint = take_fingerprint(value)
        self.state = 'unused'  # then 'used once', and finally 'shared' or 'copied'
        self.copy: Callable[[], Any] = decode_again
        self.lock = threading.Lock()

    def take(self) -> Any:
        if self.state != 'shared':
            with self.lock:
                self.advance()
            if self.state == 'copied':
                return self.copy()
        return self.value

    def advance(self) -> None:
        if self.state == 'unused':
            self.state = 'used once'
        elif self.state == 'used once' and self.has_changed():
            self.copy = make_unpickler(self.decode_again())
            self.state = 'copied'
        elif self.state == 'used once':
            self.state = 'shared'

    def has_changed(self) -> bool:
        return self.fingerprint is None or take_fingerprint(self.value) != self.fingerprint


def copy_frames(frames: list) -> list:
    """A numpy array shares the memory of its frame, and the definition's frames must stay as they are."""
    return [None, *map(bytearray, frames[1:])]


def take_fingerprint(value: Any) -> int | None:
    """Returns a hash of the value's content, or None if the value cannot be encoded."""
    try:
        # Many times faster than `encode`. Later versions of the format depend on reference counts
        return hash((marshal.dumps(value, 2), getattr(value, 'shape', None)))
    except ValueError:
        pass
    try:
        frames: list = []
        return hash((encode(value, frames), *(hash(bytes(frame)) for frame in frames)))
    except Exception:
        return None


def count_values(value: Any) -> float:
    """Counts the values inside a value, but stops soon after the limit. Eight bytes of an array count as one value."""
    if isinstance(value, dict):
        value = value.values()
    elif not isinstance(value, (list, tuple, set)):
        if hasattr(type(value), 'itemsize'):
            return 1 + memoryview(value).nbytes / 8
        return 1 + getattr(value, 'size', 0)  # the cells of a DataFrame

    count = 1.0
    for each in value:
        count += count_values(each)
        if count > MAX_COPIED_VALUES:
            break
    return count


def make_copier(value: Any) -> Callable[[], Any]:
    """Returns a function that makes deep copies of a small value, many times faster than `deepcopy`."""
    kind = type(value)
    if kind in IMMUTABLE_TYPES:
        return lambda: value
    if kind is set or kind.__name__ == 'ndarray':
        return value.copy
    if kind is not dict and kind is not list:
        return make_unpickler(value)

    members = value.items() if kind is dict else enumerate(value)
    nested = [(key, make_copier(each)) for key, each in members if type(each) not in IMMUTABLE_TYPES]

    def copy() -> Any:
        result = value.copy()
        for key, copy_member in nested:
            result[key] = copy_member()
        return result

    return copy if nested else value.copy


def make_unpickler(value: Any) -> Callable[[], Any]:
    """Returns a function that makes deep copies of any value."""
    import pickle

    return partial(pickle.loads, pickle.dumps(value, 4))
