"""The functions that a program has defined."""

from __future__ import annotations

import keyword
import threading
from collections import OrderedDict

from . import state
from .decoding import Kwargs, decode
from .modules import follow_path, load
from .protocol import LOADED, parse
from .sources import SOURCE_PREFIX, dedent_source

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    from .imports import Imports
    from .namespace import Namespace

MAX_SOURCES = 10_000  # the same as MAX_FUNCTIONS in schedule/sent-functions.ts


class Functions:
    """Loads each function on first use, so that any problem with it becomes the error of a task."""

    def __init__(self, namespace: Namespace, imports: Imports) -> None:
        self.namespace = namespace
        self.imports = imports
        self.definitions: dict[float, tuple[str, list]] = {}
        self.ready: dict[float, Callable[..., Any]] = {}
        # Maps each source to its function and module name, so that a source runs only once
        self.by_source: OrderedDict[str, tuple[Any, str]] = OrderedDict()
        self.source_files: dict[str, str] = {}  # the file name of each source's code, by its module name
        self.expression_names: dict[str, tuple[str, ...]] = {}  # the names that each expression has evaluated
        self.lock = threading.RLock()

    def define(self, number: float, body: str, frames: list) -> None:
        self.ready.pop(number, None)
        if body == 'null':
            self.definitions.pop(number, None)
        else:
            self.definitions[number] = body, frames

    def make(self, number: float) -> Callable[..., Any]:
        engine = state.engine
        body, frames = self.definitions[number]
        about = decode(parse(body)[0], frames)
        # With `concurrency`, wait for an installation, which may have to run `setup` first
        with engine.installed.lock:
            ready = self.ready  # a later one may discard it while the function loads
        function = self.bind_setup(about) if about.get('use') == 'setup' else self.load(about)
        if number in self.definitions:
            ready[number] = function
        engine.send(LOADED, engine.running(), 'null')
        return function

    def bind_setup(self, about: dict[str, Any]) -> Callable[[], None]:
        """`setup` is loaded for each run, because `install` may have replaced its code."""
        return lambda: state.engine.setup.run(lambda: self.load(about)(), about.get('watch', False))

    def load(self, about: dict[str, Any]) -> Callable[..., Any]:
        function = self.find(about)
        return apply_use(function, about['use'], list(about['args'])) if 'use' in about else function

    def drop_modules(self, unloaded: dict[str, Any]) -> None:
        """Makes functions resolve their modules again. The unloaded sources run again at their next call."""
        with self.lock:
            for source, (_, module) in list(self.by_source.items()):
                if module in unloaded:
                    del self.by_source[source]
                    self.forget_module(module)
            self.ready = {}

    def drop_expressions(self, variables: set[str]) -> None:
        """Drops the expressions that have taken their function from one of the variables, or from an import."""
        names = variables | {'__import__', 'import_module'}
        with self.lock:
            for source, used in list(self.expression_names.items()):
                if not names.isdisjoint(used):
                    del self.by_source[source], self.expression_names[source]
            self.ready = {}

    def forget_module(self, name: str) -> None:
        from .source_module import remove_module

        remove_module(name)
        self.imports.forget(name)
        self.imports.source_modules.pop(self.source_files.pop(name, ''), None)

    def find(self, about: dict[str, Any]) -> Any:
        if about['kind'] == 'module':
            return follow_path(load(about['module']), about.get('path', []))
        if about['kind'] != 'python':
            raise TypeError('A JavaScript function cannot run in a Python engine. Use python() or module()')
        source = about['code']
        with self.lock:
            if source not in self.by_source:
                self.by_source[source] = self.compile(source)
            self.by_source.move_to_end(source)
            if len(self.by_source) > MAX_SOURCES:
                oldest, (_, module) = self.by_source.popitem(last=False)
                self.expression_names.pop(oldest, None)
                self.forget_module(module)
            return self.by_source[source][0]

    def compile(self, source: str) -> tuple[Any, str]:
        """Returns the function that an expression or source defines, and the name of its module."""
        space = self.namespace
        path = source.strip().split('.')
        # Look up a plain name on each call, because the variable may be reassigned
        if all(map(str.isidentifier, path)) and not keyword.iskeyword(path[0]):
            return lambda *args, **kwargs: space.look(path)(*args, **kwargs), ''
        try:
            code = space.sources.compile(source, 'eval')
        except SyntaxError:
            code = None
        if code is None:
            return self.run_as_module(source)
        value = eval(code, space.variables)
        if not callable(value):
            raise TypeError(
                f'python() needs a function, but its source gives a value of type {type(value).__name__}'
            )
        self.expression_names[source] = code.co_names
        return value, ''

    def run_as_module(self, source: str) -> tuple[Any, str]:
        from hashlib import sha256

        from .source_module import new_module, run_source

        space, text = self.namespace, dedent_source(source)
        # The name must be the same in all engines, because pickles contain it
        name = SOURCE_PREFIX + sha256(source.encode(errors='backslashreplace')).hexdigest()[:16]
        module = new_module(name, text, space.get_source_folder())
        file = self.source_files[name] = space.sources.name(text)
        self.imports.source_modules[file] = name
        try:
            return run_source(text, file, module, space.variables), name
        except BaseException:
            self.forget_module(name)
            raise


def apply_use(function: Callable[..., Any], use: str, args: list) -> Callable[..., Any]:
    """Wraps a function so that it is called as `use` specifies. See message/definition.ts."""
    engine = state.engine
    named = args.pop() if args and type(args[-1]) is Kwargs else {}

    def with_arguments(*own: Any, **own_named: Any) -> Any:
        return function(*own, *args, **own_named, **named)

    def spread(item: Any = None, **_: Any) -> Any:
        if type(item) is tuple:
            item = list(item)
        if type(item) is not list:
            raise TypeError('Each item of starmap must be an array of arguments')
        own_named = item.pop() if item and type(item[-1]) is Kwargs else {}
        return function(*item, *args, **own_named, **named)

    def setup() -> None:
        engine.resolve(with_arguments())
        engine.share_context()

    def stream(key: str, /, *own: Any, **own_named: Any) -> None:
        engine.streams.open(key, lambda: function(*own, **own_named))

    uses: dict[str, Callable[..., Any]] = {
        'map': with_arguments,
        'starmap': spread,
        'setup': setup,
        'stream': stream,
    }
    return uses[use]
