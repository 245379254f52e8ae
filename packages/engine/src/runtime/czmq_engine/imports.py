"""Records which modules have imported each other, so that `install` knows what to load again.

A finder sees only the first import of a module, so this wraps `__import__` and `importlib.import_module`.
"""

from __future__ import annotations

import builtins
import importlib
import os
import sys
from io import FileIO

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any, Iterable, Iterator, Tuple

    Request = Tuple[str, Tuple[str, ...], int]  # the arguments of __import__: name, fromlist and level

STANDARD_FOLDER = os.path.dirname(os.__file__) + os.sep
PACKAGE_FOLDERS = tuple(f'{os.sep}{name}{os.sep}' for name in ('site-packages', 'dist-packages'))
# Warnings and tracebacks skip the frames of files with such a name, so they still point at the importer
WRAPPER_FILE = '<frozen importlib._bootstrap, wrapped by czmq_engine>'


class Imports:
    def __init__(self) -> None:
        self.requests: dict[str, set[Request]] = {}  # by importer
        # The sources of the program's top-level modules, as they were loaded
        self.texts: dict[str, bytes] = {}
        # The caller, fromlist, module and result of the last import of each name. A function that has an import
        # repeats it for each item of a map, which would otherwise take over twice as long
        self.latest: dict[str, tuple[Any, Any, Any, Any]] = {}
        # The module names of python() sources, by the file name of their code, whose globals may be __main__
        self.source_modules: dict[str, str] = {}

    def watch(self) -> None:
        """Starts to record imports. It must precede all code of the program."""
        plain_import, plain_import_module = builtins.__import__, importlib.import_module
        modules, get_frame, record, record_text = sys.modules, sys._getframe, self.record, self.record_text
        latest, variables = self.latest, vars(modules['__main__'])

        def __import__(
            name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0
        ) -> Any:
            # Several python() sources share the engine's variables as their globals
            caller = get_frame(1).f_code if globals is variables else globals
            if name in latest and not level:
                last_caller, last_fromlist, last_module, result = latest[name]
                if last_caller is caller and last_fromlist is fromlist and last_module is modules.get(name):
                    return result

            is_new = not level and name not in modules
            # Record it first, because the importer of a missing module is outdated once that is installed
            record(get_frame().f_back, (name, tuple(fromlist) if fromlist else (), level))
            module = plain_import(name, globals, locals, fromlist, level)
            if is_new:
                record_text(name)
            elif caller is not None and not level:
                latest[name] = caller, fromlist, modules.get(name), module
            return module

        def import_module(name: str, package: str | None = None) -> Any:
            is_new = name not in modules
            absolute = name.lstrip('.')
            record(get_frame().f_back, (absolute, (), len(name) - len(absolute)))
            module = plain_import_module(name, package)
            if is_new:
                record_text(name)
            return module

        for owner, wrapper in ((builtins, __import__), (importlib, import_module)):
            wrapper.__code__ = wrapper.__code__.replace(co_filename=WRAPPER_FILE)
            # With these names, pickle finds it
            wrapper.__module__, wrapper.__qualname__ = owner.__name__, wrapper.__name__
            setattr(owner, wrapper.__name__, wrapper)

    def record(self, frame: FrameType | None, request: Request) -> None:
        if frame is None:
            return
        importer = frame.f_globals.get('__name__')
        if importer == '__main__':
            importer = self.source_modules.get(frame.f_code.co_filename)
        if importer in self.requests:
            self.requests[importer].add(request)
        elif importer is not None:
            self.requests[importer] = {request}

    def record_text(self, name: str) -> None:
        path = '' if '.' in name else get_file(name)
        if not path.endswith('.py') or is_library(name):
            return
        try:
            # A task may have replaced `open` with a mock
            with FileIO(path) as file:
                self.texts[name] = file.readall()
        except OSError:  # `install` then counts it as changed
            pass

    def add_importers(self, names: Iterable[str]) -> set[str]:
        """Returns the modules, and those of the program that have imported one of them, directly or not."""
        importers: dict[str, list[str]] = {}
        for importer, requests in list(self.requests.items()):
            if importer in sys.modules and not is_library(importer):
                for imported in list_imported(importer, list(requests)):
                    importers.setdefault(imported, []).append(importer)

        found, waiting = set(), list(names)
        while waiting:
            name = waiting.pop()
            if name in found:
                continue
            found.add(name)
            waiting += importers.get(name, ())
            if '__path__' in get_attributes(
                name
            ):  # a new package would not have its submodules as attributes
                waiting += [each for each in list(sys.modules) if each.startswith(f'{name}.')]
        return found

    def forget(self, name: str) -> None:
        """Forgets what a module has imported, because its new code may import others."""
        self.requests.pop(name, None)
        self.texts.pop(name, None)
        self.latest.clear()


def list_imported(importer: str, requests: list[Request]) -> Iterator[str]:
    """Yields the names of all modules that the requests may have given access to."""
    package = (get_attributes(importer).get('__package__') or '').split('.')
    for name, members, level in requests:
        parts = package[: len(package) - level + 1] if level else []
        parts += name.split('.') if name else []
        yield from ('.'.join(parts[: end + 1]) for end in range(len(parts)))
        yield from ('.'.join([*parts, member]) for member in members)


def get_attributes(name: str) -> dict[str, Any]:
    """Returns the attributes of a loaded module, without making a lazy module load."""
    try:
        return object.__getattribute__(sys.modules[name], '__dict__')
    except (KeyError, AttributeError):
        return {}


def get_file(name: str) -> str:
    return get_attributes(name).get('__file__') or ''


def is_standard(name: str) -> bool:
    """Returns whether a loaded module belongs to Python or to this engine."""
    path = get_file(name)
    if name.partition('.')[0] in (__package__, *sys.builtin_module_names):
        return True
    return path.startswith(STANDARD_FOLDER) and not any(folder in path for folder in PACKAGE_FOLDERS)


def is_library(name: str) -> bool:
    """Returns whether a loaded module is not the program's. Many of those cannot be loaded twice."""
    return is_standard(name) or any(folder in get_file(name) for folder in PACKAGE_FOLDERS)
