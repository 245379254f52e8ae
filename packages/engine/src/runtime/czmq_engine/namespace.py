"""The variables of the engine, and its modules."""

from __future__ import annotations

import importlib
import keyword
import os
import sys
from time import perf_counter
from types import ModuleType

from . import state
from .sources import COROUTINE, Sources
from .values import Kwargs

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable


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
    while os.path.exists(
        os.path.join(folder, '__init__.py')
    ):  # a module of a package can import its siblings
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
        if all(map(str.isidentifier, path)) and not keyword.iskeyword(
            path[0]
        ):  # a variable may be another one at the next call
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
            raise TypeError(
                f'python() needs a function, but its source gives a value of type {type(value).__name__}'
            )
        return value

    def run(self, code: Any) -> Any:
        value = eval(code, self.variables)
        return state.engine.settle(value) if code.co_flags & COROUTINE else value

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
