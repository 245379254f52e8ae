"""An engine of @czmq/engine in Python: it runs the tasks that a program in Node.js sends.

It is one file and needs only the standard library, so it runs in every virtual environment, and on machines that have
nothing but Python and sshd: its source is sent to them over ssh. Messages arrive on descriptor 3 and answers leave on
descriptor 4; descriptor 5 cancels and interrupts.

Tasks see two modules: `__main__`, which holds the variables, and `czmq_engine`, which is this file, for `task()`.
"""

from __future__ import annotations

import codecs
import importlib
import io
import json
import keyword
import os
import signal
import struct
import sys
import threading
from _thread import start_new_thread  # threading has locks that a signal handler must not wait for
from collections import OrderedDict, deque
from math import isfinite, nan
from threading import get_ident
from time import perf_counter, sleep
from types import ModuleType

# What few tasks need is imported where it is used, so an engine starts faster
TYPE_CHECKING = False
if TYPE_CHECKING:
    from queue import SimpleQueue
    from typing import Any, Callable, NoReturn, Tuple

    Message = Tuple[float, float, str, list]  # kind, task, body, frames

__all__ = ['task']

DEFINE, RUN, LIST, CALL, CANCEL, INTERRUPT = range(1, 7)
READY, VALUE, VALUES, ERROR, REPORT, DROPPED, OUTPUT = range(16, 23)
STATUS = 24

HEAD = struct.Struct('<5d')  # number of frames, kind, task, time, engine
HEAD_OF_ONE = struct.Struct('<6d')  # the same, and the size of the only frame
SIZE = struct.Struct('<d')
PRIVATE = 3, 4, 5  # descriptors of messages, answers and control records
RECORD = struct.Struct('<2d')  # in the control pipe: kind, task

LARGE = 1 << 16  # frames from this size on are not copied
DEEPEST = 500  # levels of lists and objects in a value
SAFE = 2**53 - 1  # the largest integer that JavaScript's numbers hold exactly


# ---- Values: JSON, and frames with the bytes of arrays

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
LETTERS = {'f8': 'd', 'f4': 'f', 'i1': 'b', 'i2': 'h', 'i4': 'i', 'i8': 'q', 'u1': 'B', 'u2': 'H', 'u4': 'I', 'u8': 'Q'}

TEXTS = {str, bool, type(None)}
NUMBERS = {int, float, bool}
SCALARS = TEXTS | NUMBERS

parse = json.JSONDecoder().raw_decode
write_json = json.JSONEncoder(separators=(',', ':'), check_circular=False).encode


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
        kind = ('f' if value.typecode in 'fd' else 'i' if value.typecode.islower() else 'u') + str(value.itemsize)
        frames.append(flat(memoryview(value)))
        return {'$': ['array', len(frames), NAMES[kind]]}
    datetime: Any = sys.modules.get('datetime')
    if datetime and isinstance(value, datetime.datetime):
        # Not a time: pandas has it
        return {'$': ['date', int(value.timestamp() * 1000 // 1) if value == value else to_json_value(nan, frames, 0)]}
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
        raise SerializationError(f'is a {what}, which JavaScript does not have. Convert it, for instance by its tolist()')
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
        raise TypeError(f'a {name} can be neither a key of a dict nor in a set, as Map and Set of JavaScript allow') from None
    return value


def numpy() -> Any:
    """Returns numpy, or None if this interpreter does not have it. The first array imports it."""
    if 'numpy' not in sys.modules:
        try:
            with engine.interrupts:  # an import that was interrupted could not be repeated
                importlib.import_module('numpy')
        except ImportError:
            return None
    return sys.modules['numpy']


# ---- Errors


def how_to_install(name: str) -> str:
    return f'Install it with: {sys.executable} -m pip install {name}'


def describe(error: BaseException) -> dict[str, Any]:
    """Returns what the program is told of an error."""
    try:
        message = str(error)
    except BaseException:
        message = '(the text of this error could not be made)'
    missing = error.name.partition('.')[0] if isinstance(error, ModuleNotFoundError) and error.name else ''
    advice = f' in {sys.executable}. {how_to_install(missing)}' if missing and missing not in sys.modules else ''
    message += advice
    name = 'TypeError' if isinstance(error, SerializationError) else type(error).__name__
    result: dict[str, Any] = {'type': name, 'message': message}
    result['stack'] = f'{name}: {message}' if isinstance(error, SerializationError) else stack_of(error) + advice
    code = code_of(error)
    if type(code) in (str, int, float):
        result['code'] = code
    if isinstance(error, SerializationError):
        result['travel'] = True
    return result


def code_of(error: BaseException) -> Any:
    """Returns the attribute `code` of an error, or the name of an error of the system, such as ENOENT."""
    if isinstance(error, OSError) and error.errno:
        import errno

        return errno.errorcode.get(error.errno)
    try:
        return getattr(error, 'code', None)
    except Exception:
        return None


def stack_of(error: BaseException) -> str:
    """Returns the traceback as Python prints it, without the frames of this file."""
    import traceback

    try:
        report = traceback.TracebackException.from_exception(error)
        each: Any = report
        while each:
            each.stack = traceback.StackSummary.from_list([frame for frame in each.stack if is_of_user(frame.filename)])
            each = each.__cause__ or each.__context__
        return ''.join(report.format()).rstrip()
    except Exception:
        return type(error).__name__


def is_of_user(file: str) -> bool:
    return file not in (FILE, importlib.__file__) and not file.startswith('<frozen importlib')


FILE = is_of_user.__code__.co_filename


# ---- Messages


class Reader:
    """Reads messages from a stream of bytes."""

    def __init__(self, stream: Any) -> None:
        self.read, self.readinto = stream.read, stream.readinto

    def receive(self) -> Message:
        """Returns the next message. The first of its frames is None, because that is the body."""
        count, kind, task, _, _ = HEAD.unpack(self.exactly(HEAD.size))
        if count == 1.0:
            (size,) = SIZE.unpack(self.exactly(8))
            return kind, task, self.exactly(int(size)).decode(), []
        sizes = struct.unpack(f'<{int(count)}d', self.exactly(8 * int(count)))
        body = self.exactly(int(sizes[0])).decode() if sizes else ''
        return kind, task, body, [None, *map(self.frame, sizes[1:])]

    def exactly(self, size: int) -> bytes:
        data = self.read(size)
        if len(data) < size:
            raise EOFError
        return data

    def frame(self, size: float) -> Any:
        """Reads a frame into memory of its own, so arrays on it can be changed."""
        empty = getattr(sys.modules.get('numpy'), 'empty', None)
        # A bytearray is filled with zeros first, which takes a third of the time
        data = empty(int(size), 'u1') if empty and size >= LARGE else bytearray(int(size))
        view, filled = memoryview(data), 0
        while filled < len(data):
            count = self.readinto(view[filled:])
            if not count:
                raise EOFError
            filled += count
        return data


def pack(kind: int, task: float, text: str, frames: Any = (), time: float = 0.0) -> list:
    """Returns the pieces of a message: one, unless it has large frames."""
    body = text.encode()
    if not frames:
        return [HEAD_OF_ONE.pack(1, kind, task, time, 0, len(body)) + body]
    sizes = [len(body), *map(len, frames)]
    head = struct.pack(f'<{5 + len(sizes)}d', len(sizes), kind, task, time, 0, *sizes) + body
    return [head, *frames] if sum(sizes) >= LARGE else [b''.join([head, *frames])]


class Writer:
    """Writes messages, each in one piece, from every thread."""

    def __init__(self, descriptor: int) -> None:
        self.descriptor = descriptor
        self.lock = threading.Lock()
        self.owner = 0
        self.later: deque = deque()

    def send(self, kind: int, task: float, text: str, frames: Any = (), time: float = 0.0) -> None:
        pieces = pack(kind, task, text, frames, time)
        if self.owner == get_ident():  # a destructor that prints, run by the garbage collector while we write
            self.later.append(pieces)
            return
        with self.lock:
            self.owner = get_ident()
            self.write(pieces)
            while self.later:
                self.write(self.later.popleft())
            self.owner = 0

    def write(self, pieces: list) -> None:
        try:
            for piece in pieces:
                count = os.write(self.descriptor, piece)
                while count < len(piece):
                    piece = memoryview(piece)[count:]
                    count = os.write(self.descriptor, piece)
        except OSError:  # nobody reads the answers any more
            leave()


def new_queue() -> Any:
    from queue import SimpleQueue

    return SimpleQueue()


class QueuedWriter(Writer):
    """Writes from a thread of its own, because an interrupt of other threads could come in the middle of a message."""

    def __init__(self, descriptor: int) -> None:
        super().__init__(descriptor)
        self.queue: SimpleQueue[Any] = new_queue()
        threading.Thread(target=self.run, daemon=True).start()

    def send(self, kind: int, task: float, text: str, frames: Any = (), time: float = 0.0) -> None:
        written = None if kind in (OUTPUT, REPORT) else threading.Lock()
        if written:
            written.acquire()
        self.queue.put((pack(kind, task, text, frames, time), written))
        if written:
            written.acquire()

    def run(self) -> None:
        while True:
            pieces, written = self.queue.get()
            self.write(pieces)
            if written:
                written.release()


class ForkedWriter:
    """What a child of this process has instead: it speaks to nobody, and ends when its part of the task does."""

    def send(self, kind: int, task: float, text: str, frames: Any = (), time: float = 0.0) -> None:
        if kind == OUTPUT:
            name, text = json.loads(text)
            os.write(1 if name == 'stdout' else 2, text.encode(errors='backslashreplace'))
        elif kind != REPORT:
            if kind == ERROR:
                os.write(2, json.loads(text)['stack'].encode(errors='backslashreplace'))
            os._exit(1 if kind == ERROR else 0)


# ---- Output of print


class Output(io.TextIOBase):
    """sys.stdout or sys.stderr of tasks: it sends whole lines, as messages that know their task."""

    encoding = 'utf-8'
    errors = 'backslashreplace'

    def __init__(self, name: str, descriptor: int) -> None:
        self.name, self.descriptor = name, descriptor
        self.mode = 'w'
        # Lines without an end, with their task. By thread, so lines of threads do not mix
        self.unsent: dict[int, tuple[float, str]] = {}
        self.buffer = OutputBytes(self)

    def write(self, text: str) -> int:
        if not isinstance(text, str):
            raise TypeError(f'write() argument must be str, not {type(text).__name__}')
        task, start = self.unsent.pop(get_ident(), (engine.running(), ''))
        if text.endswith('\n') or len(start) + len(text) >= LARGE:
            self.send(task, start + text)
        elif start or text:
            self.unsent[get_ident()] = task, start + text
        return len(text)

    def send(self, task: float, text: str) -> None:
        with engine.interrupts:
            engine.writer.send(OUTPUT, task, write_json([self.name, text]))

    def flush(self) -> None:
        """Sends the lines of all threads, as far as they are."""
        for thread in list(self.unsent):
            line = self.unsent.pop(thread, None)
            if line:
                self.send(*line)

    def writable(self) -> bool:
        return True

    def isatty(self) -> bool:
        return False

    def fileno(self) -> int:
        return self.descriptor

    def reconfigure(self, **_: Any) -> None:
        """Does nothing: lines are always sent at once, as UTF-8."""


class OutputBytes(io.BufferedIOBase):
    """`sys.stdout.buffer`"""

    def __init__(self, text: Output) -> None:
        self.text = text
        self.decoder = codecs.getincrementaldecoder('utf-8')('backslashreplace')

    def write(self, data: Any) -> int:
        self.text.write(self.decoder.decode(bytes(data)))  # a character may come in two pieces
        return memoryview(data).nbytes

    def flush(self) -> None:
        self.text.flush()

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self.text.descriptor


# ---- Code that arrives as text

AWAIT = 0x2000  # ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
COROUTINE = 0x80  # inspect.CO_COROUTINE


class Sources:
    """Compiles text once, and makes its lines known, so tracebacks and `inspect` can show them."""

    LIMIT = 20_000_000  # characters that are remembered

    def __init__(self) -> None:
        self.codes: OrderedDict = OrderedDict()
        self.count = self.size = 0

    def compile(self, source: str, mode: str) -> Any:
        """Returns the code of an expression (`eval`), of statements (`exec`), or of a function (`def`)."""
        code = self.codes.get((source, mode))
        if code:
            return code
        self.count += 1
        name, text = f'<code {self.count}>', source.strip() if mode == 'eval' else dedented(source)
        self.remember(name, text)
        code = compile(enclose(text, name) if mode == 'def' else text, name, mode.replace('def', 'exec'), AWAIT, True)
        self.codes[source, mode] = code
        return code

    def remember(self, name: str, text: str) -> None:
        import linecache

        linecache.cache[name] = (len(text), None, text.splitlines(True), name)
        self.size += len(text) + 1000
        while self.size > self.LIMIT and self.codes:
            (source, _), code = self.codes.popitem(last=False)
            linecache.cache.pop(code.co_filename, None)
            self.size -= len(source) + 1000


def dedented(source: str) -> str:
    """Returns source as it would stand in a file: in a program it may be indented as a whole."""
    if not source[:1].isspace():
        return source
    from textwrap import dedent

    return dedent(source)


def enclose(text: str, name: str) -> Any:
    """Returns the syntax tree of a function that runs the source, and returns the last function or class in it.

    So functions of the source see each other and the variables of the engine, and leave no names behind."""
    import ast

    tree: Any = ast.parse(text, name)
    found = [each for each in tree.body if isinstance(each, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef))]
    if not found:
        raise TypeError('python() needs an expression that is a function, or source with a def or class')
    outer: Any = ast.parse('def define(): pass').body[0]
    result = ast.Return(ast.Name(found[-1].name, ast.Load()))
    outer.body = [*tree.body, ast.fix_missing_locations(ast.copy_location(result, found[-1]))]
    tree.body = [outer]
    return tree


# ---- Functions, variables and modules


def make_function(about: dict[str, Any], namespace: Namespace) -> Any:
    """Returns the function that a program has defined."""
    if about['kind'] == 'python':
        return namespace.function(about['code'])
    if about['kind'] == 'module':
        return follow(load(about['module']), about.get('path', []))
    raise TypeError('A JavaScript function cannot run in a Python engine. Use python() or module()')


def follow(value: Any, path: list[str]) -> Any:
    """Returns the attribute, key or index of a value, of that the next one, and so on."""
    for name in path:
        if isinstance(value, dict) and name in value:
            value = value[name]
        elif isinstance(value, (list, tuple)) and name.isdigit():
            value = value[int(name)]
        elif isinstance(value, ModuleType) and not hasattr(value, name):
            value = submodule(value, name)
        else:
            value = getattr(value, name)
    return value


def submodule(parent: ModuleType, name: str) -> Any:
    """Returns `os.path` for instance, which may not be imported yet."""
    full = f'{parent.__name__}.{name}'
    try:
        return importlib.import_module(full)
    except ModuleNotFoundError as error:
        if error.name not in (full, parent.__name__):
            raise
        raise AttributeError(f'module {parent.__name__!r} has no attribute {name!r}') from None


def load(module: str) -> ModuleType:
    """Imports a module by its name, or by the file: URL of its source."""
    if not module.startswith('file:'):
        return importlib.import_module(module)
    from urllib.parse import unquote, urlparse

    folder, file = os.path.split(os.path.realpath(unquote(urlparse(module).path)))
    path, name = os.path.join(folder, file), os.path.splitext(file)[0]
    while os.path.exists(os.path.join(folder, '__init__.py')):  # a module of a package can import its siblings
        folder, package = os.path.split(folder)
        name = f'{package}.{name}'
    if folder not in sys.path:
        sys.path.insert(0, folder)
    return load_file(name, path)


def load_file(name: str, path: str) -> ModuleType:
    from importlib.util import find_spec, module_from_spec, spec_from_file_location

    spec = find_spec(name)
    if spec and spec.origin and os.path.realpath(spec.origin) == path:
        return importlib.import_module(name)
    if not os.path.exists(path):
        raise FileNotFoundError(2, 'There is no such module on the machine of the engine', path)
    if path not in sys.modules:  # another module has this name already
        spec = spec_from_file_location(path, path)
        if not spec or not spec.loader:
            raise ImportError(f'{path} is not a Python module')
        sys.modules[path] = module_from_spec(spec)
        try:
            spec.loader.exec_module(sys.modules[path])
        except BaseException:
            del sys.modules[path]
            raise
    return sys.modules[path]


class Namespace:
    """The variables of the engine, and what a program can do with them."""

    def __init__(self, variables: dict[str, Any], folder: str) -> None:
        self.variables = variables
        self.sources = Sources()
        self.folder = folder  # for source files. The host removes it
        self.own_folder = ''  # or one that this process has made, and removes

    def function(self, source: str) -> Any:
        """Returns the function that an expression gives, or the last one that is defined in the source."""
        path = source.strip().split('.')
        if all(map(str.isidentifier, path)) and not keyword.iskeyword(path[0]):  # a variable may be another one at the next call
            return lambda *args, **kwargs: self.look(path)(*args, **kwargs)
        try:
            code = self.sources.compile(source, 'eval')
        except SyntaxError:
            code = None
        if code is None:
            made: dict[str, Any] = {}
            exec(self.sources.compile(source, 'def'), self.variables, made)
            return made['define']()
        value = eval(code, self.variables)
        if not callable(value):
            raise TypeError(f'python() needs a function, but its source gives a value of type {type(value).__name__}')
        return value

    def run(self, code: Any) -> Any:
        value = eval(code, self.variables)
        return engine.settle(value) if code.co_flags & COROUTINE else value

    def names(self) -> list[str]:
        return sorted(name for name in self.variables if not name.startswith('__'))

    def clear(self) -> None:
        for name in self.names():
            self.variables.pop(name, None)

    def set(self, values: dict[str, Any] | None) -> None:
        self.variables.update(values or {})

    def get(self, names: Any) -> Any:
        if isinstance(names, str):
            return self.value(names)
        return {name: self.value(name) for name in names}

    def value(self, name: str) -> Any:
        if name not in self.variables:
            raise NameError(f'name {name!r} is not defined in the engine')
        return self.variables[name]

    def evaluate(self, code: str, values: dict[str, Any] | None = None) -> Any:
        self.set(values)
        try:
            compiled = self.sources.compile(code, 'eval')
        except SyntaxError:
            compiled = None
        if compiled is None:
            self.sources.compile(code, 'exec')  # this shows what is wrong, unless the code is right
            raise SyntaxError('evaluate takes an expression. Run statements with execute')
        return self.run(compiled)

    def execute(self, code: str, values: dict[str, Any] | None = None) -> None:
        self.set(values)
        self.run(self.sources.compile(code, 'exec'))

    def volatile(self, code: str, names: list[str], values: dict[str, Any] | None = None) -> dict[str, Any]:
        before = dict(self.variables)
        try:
            try:
                self.execute(code, values)
                return self.get(names)
            finally:
                self.restore(before)
        except KeyboardInterrupt:  # this may have come while the variables were restored
            self.restore(before)
            raise

    def restore(self, before: dict[str, Any]) -> None:
        for name in [name for name in self.variables if name not in before]:
            self.variables.pop(name, None)
        self.variables.update(before)

    def import_module(self, module: str, name: str | None = None) -> None:
        loaded = load(module)
        if not name and not module.startswith('file:'):
            name = module.partition('.')[0]  # `import os.path` makes the variable os
            loaded = sys.modules[name]
        self.variables[name or loaded.__name__.rpartition('.')[2]] = loaded

    def install(self, files: list[list[str]]) -> None:
        """Writes source files to a folder in which modules are found. Modules that they replace are forgotten."""
        if not self.folder:
            from tempfile import mkdtemp

            self.folder = self.own_folder = mkdtemp(prefix='czmq-engine-')
        folder = os.path.realpath(self.folder)
        if folder not in sys.path:
            sys.path.insert(0, folder)
        for name, text in files:
            path = os.path.realpath(os.path.join(folder, name))
            if not path.startswith(folder + os.sep):
                raise ValueError(f'{name!r} is not a name for a file: it must not lead out of the folder')
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, 'w', encoding='utf-8', newline='') as file:
                file.write(text)
            self.forget(path)
        importlib.invalidate_caches()

    def remove_folder(self) -> None:
        if self.own_folder:
            import shutil

            shutil.rmtree(self.own_folder, ignore_errors=True)

    def forget(self, path: str) -> None:
        from importlib.util import cache_from_source

        for name, module in list(sys.modules.items()):
            if getattr(module, '__file__', None) == path:
                del sys.modules[name]
        # It would still be used if the new text has the same size, and was written in the same second
        if path.endswith('.py') and os.path.exists(cache_from_source(path)):
            os.remove(cache_from_source(path))

    def look(self, path: list[str]) -> Any:
        first, *rest = path
        built_in = sys.modules['builtins']
        if first not in self.variables and hasattr(built_in, first):
            return follow(getattr(built_in, first), rest)
        return follow(self.value(first), rest)

    def apply(self, path: list[str], arguments: list) -> Any:
        return call(self.look(path), arguments)

    def ping(self) -> None:
        """Shows that the engine answers."""

    def benchmark(self) -> float:
        """Returns the ms that a fixed piece of work takes."""
        begin, total = perf_counter(), 0
        for number in range(300_000):
            total += number * number % 7
        return (perf_counter() - begin) * 1000


def call(function: Callable[..., Any], arguments: list) -> Any:
    if arguments and type(arguments[-1]) is Kwargs:
        return function(*arguments[:-1], **arguments[-1])
    return function(*arguments)


# ---- What tasks can use: from czmq_engine import task


class Signal:
    """Whether the program has cancelled the task."""

    def __init__(self) -> None:
        self.event = threading.Event()

    @property
    def aborted(self) -> bool:
        return self.event.is_set()

    def wait(self, timeout: float | None = None) -> bool:
        """Waits until the task is cancelled, for so many seconds at most. Returns whether it is."""
        return self.event.wait(timeout)


class Task:
    """The task that runs now."""

    def __init__(self, number: float, signal: Signal) -> None:
        self.number, self.signal = number, signal

    def report(self, value: Any) -> None:
        """Sends a value to the program while the task runs: how far it is, for instance."""
        frames: list = []
        try:
            text = encode(value, frames)
        except SerializationError as error:
            error.value = 'report'
            raise
        with engine.interrupts:
            engine.writer.send(REPORT, self.number, text, frames)


def task() -> Task:
    """Returns the task that runs now."""
    number = engine.running()
    if not number:
        raise RuntimeError('task() can only be called while a task runs')
    return Task(number, engine.signal_of(number))


# ---- The engine


class Numbers(OrderedDict):
    """Numbers of tasks that have not begun. Some had ended before they were added, so the oldest are forgotten."""

    def add(self, number: float) -> None:
        self[number] = None
        if len(self) > 100_000:
            self.popitem(last=False)


class Interrupts:
    """Raises KeyboardInterrupt in the main thread: while just that task runs, and once.

    As a context manager, it holds an interrupt back until something is done that must not be left half done."""

    def __init__(self) -> None:
        self.task = 0.0  # that may be interrupted now
        self.wanted = Numbers()
        self.held = 0
        self.hit = 0.0  # the last task that was interrupted
        self.thread = threading.main_thread().ident or 0

    def interrupt(self, task: float) -> None:
        """Is called by the thread that reads the control pipe."""
        self.wanted.add(task)
        signal.pthread_kill(self.thread, signal.SIGINT)  # this ends time.sleep, too

    def check(self, *_: Any) -> None:
        """Interrupts the task if that is wanted and possible now. This is the handler of SIGINT, too."""
        if not self.task or self.task not in self.wanted or self.held:
            return
        if is_importing(sys._getframe()):
            start_new_thread(self.repeat, ())
            return
        del self.wanted[self.task]
        self.hit, self.task = self.task, 0.0
        raise KeyboardInterrupt('The task was interrupted')

    def repeat(self) -> None:
        sleep(0.02)
        signal.pthread_kill(self.thread, signal.SIGINT)

    def has_hit(self, task: float) -> bool:
        return self.hit == task

    def __enter__(self) -> None:
        if get_ident() == self.thread:
            self.held += 1

    def __exit__(self, *_: Any) -> None:
        if get_ident() == self.thread:
            self.held -= 1
            if self.wanted:
                self.check()


def is_importing(frame: Any) -> bool:
    """Returns whether a module is being loaded. Packages whose import was interrupted cannot be imported again."""
    while frame:
        if frame.f_code.co_name == '_find_and_load' and frame.f_code.co_filename.startswith('<frozen importlib'):
            return True
        frame = frame.f_back
    return False


class Engine:
    """Runs tasks in the main thread, one after the other."""

    def __init__(self, writer: Any, namespace: Namespace) -> None:
        self.writer = writer
        self.namespace = space = namespace
        self.interrupts: Any = Interrupts()
        self.functions: dict[float, Any] = {}
        self.of_modules: dict[float, Any] = {}
        self.measured = 0.0
        self.cancelled = Numbers()
        self.signals: dict[float, Signal] = {}
        self.current = 0.0
        self.loop: Any = None
        self.outputs: tuple[Output, ...] = ()
        self.calls: dict[str, Callable[..., Any]] = {
            'set': space.set,
            'get': space.get,
            'names': space.names,
            'clear': space.clear,
            'evaluate': space.evaluate,
            'execute': space.execute,
            'volatile': space.volatile,
            'import': space.import_module,
            'install': self.install,
            'look': space.look,
            'apply': space.apply,
            'ping': space.ping,
            'benchmark': space.benchmark,
        }

    def running(self) -> float:
        """Returns the number of the task that runs, or 0."""
        return self.current

    def serve(self, receive: Callable[[], Message]) -> None:
        while True:
            self.handle(*receive())

    def handle(self, kind: float, number: float, body: str, frames: list) -> None:
        if kind == DEFINE:
            definition = parse(body)[0]
            if definition is None:
                self.functions.pop(number, None)
                self.of_modules.pop(number, None)
                return
            self.functions[number] = definition
            if definition['kind'] == 'module':
                self.of_modules[number] = definition
        elif self.cancelled and number in self.cancelled:
            del self.cancelled[number]
            self.writer.send(DROPPED, number, 'null')
        else:
            self.work(kind, number, body, frames)

    def work(self, kind: float, number: float, body: str, frames: list) -> None:
        """Runs a task and sends its answer."""
        interrupts, answer, text, failure = self.interrupts, VALUES if kind == LIST else VALUE, '', None
        found: list = []
        begin = perf_counter()
        try:
            try:
                self.current = interrupts.task = number
                if interrupts.wanted:
                    interrupts.check()
                text = self.perform(kind, body, frames, found)
                interrupts.task = 0.0
            except BaseException as error:
                interrupts.task = 0.0
                failure = error
        except KeyboardInterrupt as error:  # it came when the task had just failed
            failure = error
        if failure is not None:
            answer, text, found = ERROR, self.failed(failure, interrupts.has_hit(number)), []
            failure = None
        time = (perf_counter() - begin) * 1000
        self.end(number)
        self.writer.send(answer, number, text, found, time)
        if begin - self.measured > 1:
            self.tell_memory(begin)

    def tell_memory(self, now: float) -> None:
        """Tells the program how much memory this process has. It is called once a second at most."""
        self.measured = now
        self.writer.send(STATUS, 0, str(memory()))

    def install(self, files: list[list[str]]) -> None:
        self.namespace.install(files)
        self.functions.update(self.of_modules)  # these may be other functions now

    def failed(self, error: BaseException, interrupted: bool) -> str:
        about = describe(error)
        if interrupted:
            about['interrupted'] = True
        return write_json(about)

    def end(self, number: float) -> None:
        """Sends what a task has printed, and forgets it."""
        for output in self.outputs:
            if output.unsent:
                output.flush()
        self.current = 0.0
        if self.signals:
            self.signals.pop(number, None)
        if self.cancelled:
            self.cancelled.pop(number, None)

    def perform(self, kind: float, body: str, frames: list, found: list) -> str:
        """Does what a message asks for, and returns the result as JSON, with the bytes of its arrays in `found`."""
        request, _ = parse(body)
        special = '"$"' in body
        if special:
            request = decode(request, frames)
        if kind == CALL:
            name, *arguments = request
            if name not in self.calls:
                raise ValueError(f'{name!r} is not a call of this engine')
            return encode(self.settled(self.calls[name](*arguments)), found)
        name, arguments = request
        function = self.functions[name]
        if type(function) is dict:  # made when it is first used, so what is wrong with it is the error of a task
            function = self.functions[name] = make_function(function, self.namespace)
        if kind == LIST:
            # An item may be kwargs
            each = (lambda item: call(function, [item])) if special else function
            return self.each(each, arguments[0], found)
        value = call(function, arguments) if special else function(*arguments)
        return encode(value if type(value) in SCALARS else self.settled(value), found)

    def each(self, function: Callable[..., Any], items: list, found: list) -> str:
        """Calls a function with each item, and returns the values and the errors by index."""
        values: list = []
        errors: dict[str, Any] = {}
        for item in items:
            try:
                value = function(item)
                values.append(value if type(value) in SCALARS else self.settled(value))
            except (Exception, SystemExit) as error:
                errors[str(len(values))] = describe(error)
                values.append(None)
        if is_plain(values):
            return write_json([values, errors])
        return write_json([self.each_to_json(values, errors, found), errors])

    def each_to_json(self, values: list, errors: dict[str, Any], found: list) -> list:
        for index, value in enumerate(values):
            try:
                values[index] = to_json_value(value, found, 1)
            except Exception as error:
                errors[str(index)] = describe(error)
                values[index] = None
        return values

    def settled(self, value: Any) -> Any:
        """Returns the value, or what it gives when it is awaited."""
        return self.settle(value) if hasattr(type(value), '__await__') else value

    def settle(self, awaitable: Any) -> Any:
        """Awaits something in the event loop, which stays for the next tasks."""
        import asyncio

        if self.loop is None:
            self.loop = asyncio.new_event_loop()
            asyncio.set_event_loop(self.loop)
        future = self.loop.create_task(outcome(awaitable))
        try:
            value, error = self.loop.run_until_complete(future)
        except KeyboardInterrupt as interrupt:
            future.cancel()  # so `finally` and `async with` do their work
            self.loop.run_until_complete(asyncio.wait([future]))
            if future.cancelled() or not future.result()[1]:
                raise
            raise interrupt.with_traceback(future.result()[1].__traceback__) from None
        if error is not None:
            raise error
        return value

    def signal_of(self, number: float) -> Signal:
        found = self.signals.setdefault(number, Signal())
        if number in self.cancelled:
            found.event.set()
        return found

    def control(self, kind: float, number: float) -> None:
        """Does what the program wants at once. It is called by another thread than that of the tasks."""
        if kind == INTERRUPT:
            self.interrupts.interrupt(number)
        elif kind == CANCEL:
            self.cancelled.add(number)
            if number in self.signals:
                self.signals[number].event.set()

    def forked(self) -> None:
        """In a child that a task has forked: nothing of the program belongs to it."""
        self.writer = ForkedWriter()
        for descriptor in PRIVATE:
            os.close(descriptor)
        if get_ident() == threading.main_thread().ident:
            signal.signal(signal.SIGINT, signal.default_int_handler)
        for output in self.outputs:
            output.unsent.clear()


class ThreadInterrupts:
    """Raises KeyboardInterrupt in the thread of a task. It comes when C code returns: time.sleep(100) is not ended."""

    def __init__(self) -> None:
        from ctypes import c_ulong, py_object, pythonapi

        self.lock = threading.Lock()
        self.threads: dict[float, int] = {}  # by task
        self.tasks: dict[int, float] = {}  # by thread
        self.awaited: dict[float, Any] = {}
        self.wanted, self.hits = Numbers(), Numbers()
        self.throw = lambda thread, error: pythonapi.PyThreadState_SetAsyncExc(c_ulong(thread), error and py_object(error))

    @property
    def task(self) -> float:
        """The task of this thread that may be interrupted."""
        return self.tasks.get(get_ident(), 0.0)

    @task.setter
    def task(self, task: float) -> None:
        thread = get_ident()
        with self.lock:
            self.threads.pop(self.tasks.pop(thread, 0.0), None)
            if task:
                self.threads[task], self.tasks[thread] = thread, task
            elif self.hits:  # an interrupt that is on its way would hit the next task
                self.throw(thread, None)

    def interrupt(self, task: float) -> None:
        with self.lock:
            thread = self.threads.get(task)
            if thread is None:
                self.wanted.add(task)
                return
            if is_importing(sys._current_frames().get(thread)):
                start_new_thread(self.repeat, (task,))
                return
            del self.threads[task]
            self.hits.add(task)
            if task in self.awaited:
                self.awaited[task].cancel()
            else:
                self.throw(thread, KeyboardInterrupt)

    def repeat(self, task: float) -> None:
        sleep(0.02)
        if task in self.threads:
            self.interrupt(task)

    def check(self) -> None:
        if self.wanted.pop(self.task, self) is None:
            self.hits.add(self.task)
            raise KeyboardInterrupt('The task was interrupted')

    def has_hit(self, task: float) -> bool:
        return task in self.hits

    def __enter__(self) -> None:
        """Does nothing: messages are written by a thread that is never interrupted."""

    def __exit__(self, *_: Any) -> None:
        pass


class ThreadedEngine(Engine):
    """Runs several tasks at the same time, in threads. That is for tasks that wait."""

    def __init__(self, writer: Any, namespace: Namespace, threads: int) -> None:
        from contextvars import ContextVar

        super().__init__(writer, namespace)
        self.interrupts = ThreadInterrupts()
        self.number: Any = ContextVar('task', default=0.0)  # coroutines and asyncio.to_thread take it along
        self.threads = threads
        self.looping = threading.Event()

    def running(self) -> float:
        return self.number.get()

    def serve(self, receive: Callable[[], Message]) -> None:
        messages: SimpleQueue[Message] = new_queue()
        threading.Thread(target=self.run_loop, daemon=True).start()
        for _ in range(self.threads):
            threading.Thread(target=super().serve, args=(messages.get,), daemon=True).start()
        while True:
            message = receive()
            if message[0] == DEFINE:  # before any thread needs it
                self.handle(*message)
            else:
                messages.put(message)

    def work(self, kind: float, number: float, body: str, frames: list) -> None:
        self.number.set(number)
        super().work(kind, number, body, frames)

    def run_loop(self) -> None:
        """Runs the event loop that all tasks share. If a task began it, an interrupt of that task could leave it half begun."""
        import asyncio

        self.loop = asyncio.new_event_loop()
        asyncio.set_event_loop(self.loop)
        self.looping.set()
        self.loop.run_forever()

    def settle(self, awaitable: Any) -> Any:
        """Awaits something in the event loop."""
        self.looping.wait()
        import asyncio
        from concurrent.futures import CancelledError

        number = self.running()
        future = self.interrupts.awaited[number] = asyncio.run_coroutine_threadsafe(outcome(awaitable), self.loop)
        try:
            value, error = future.result()
        except CancelledError:
            raise KeyboardInterrupt('The task was interrupted') from None
        finally:
            self.interrupts.awaited.pop(number, None)
        if error is not None:
            raise error
        return value


async def outcome(awaitable: Any) -> tuple[Any, BaseException | None]:
    """Returns the value and the error of an awaitable, so the error does not pass through asyncio."""
    try:
        return await awaitable, None
    except BaseException as error:
        return None, error


def memory() -> int:
    """Returns the bytes of memory that this process has."""
    try:
        with open('/proc/self/statm', 'rb') as file:
            return int(file.read().split()[1]) * os.sysconf('SC_PAGE_SIZE')
    except OSError:  # macOS tells the most that it had
        import resource

        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss


# ---- Start and end

engine: Any = None


def leave() -> NoReturn:
    """Ends the process at once."""
    engine.namespace.remove_folder()
    os._exit(0)


def watch(descriptor: int) -> None:
    """Reads the control pipe. At its end, the program has closed it or is gone."""
    data = b''
    while True:
        more = os.read(descriptor, 1 << 16)
        if not more:
            leave()
        data += more
        whole = len(data) - len(data) % RECORD.size
        for kind, number in RECORD.iter_unpack(data[:whole]):
            engine.control(kind, number)
        data = data[whole:]


def about() -> dict[str, Any]:
    """Returns what READY says."""
    machine = os.uname()
    processor = {'x86_64': 'x64', 'aarch64': 'arm64'}.get(machine.machine, machine.machine)
    return {
        'language': 'python',
        'version': '.'.join(map(str, sys.version_info[:3])),
        'host': machine.nodename,
        'system': f'{sys.platform} {processor}',
        'pid': os.getpid(),
    }


def separate() -> dict[str, Any]:
    """Gives tasks a `__main__` of their own, and returns its variables. This file becomes the module czmq_engine."""
    own = sys.modules['__main__']
    own.__name__ = 'czmq_engine'
    sys.modules['czmq_engine'] = own
    main = sys.modules['__main__'] = ModuleType('__main__')
    # As with python3 -c, modules are looked for in the current folder
    if sys.path and sys.path[0] == os.path.dirname(os.path.abspath(FILE)):
        sys.path[0] = ''
    sys.argv = ['-c']
    return main.__dict__


def start(concurrency: int, folder: str) -> None:
    """Serves the program until it closes the connection."""
    global engine
    source: Any = os.fdopen(3, 'rb', 0, closefd=False)
    for descriptor in PRIVATE:
        os.set_inheritable(descriptor, False)
        os.set_blocking(descriptor, True)
    namespace = Namespace(separate(), folder)
    if concurrency > 1:
        engine = ThreadedEngine(QueuedWriter(4), namespace, concurrency)
        signal.signal(signal.SIGINT, lambda *_: None)
    else:
        engine = Engine(Writer(4), namespace)
        signal.signal(signal.SIGINT, engine.interrupts.check)
    engine.outputs = sys.stdout, sys.stderr = Output('stdout', 1), Output('stderr', 2)
    os.register_at_fork(after_in_child=engine.forked)
    engine.writer.send(READY, 0, write_json(about()))
    engine.tell_memory(perf_counter())
    receive = Reader(io.BufferedReader(source, 1 << 18)).receive
    threading.Thread(target=watch, args=(5,), daemon=True).start()
    try:
        engine.serve(receive)
    except EOFError:
        namespace.remove_folder()  # and the process ends as every program does, with what atexit knows


def main(arguments: list[str]) -> None:
    """Starts an engine as the arguments say: --concurrency NUMBER, --files FOLDER."""
    options = dict(zip(arguments, arguments[1:]))
    try:
        start(int(options.get('--concurrency', 1)), options.get('--files', ''))
    except OSError:
        if engine:
            raise
        sys.exit("This is an engine of @czmq/engine, which starts it: Engines.start({ language: 'python' })")


if __name__ == '__main__':
    main(sys.argv[1:])
