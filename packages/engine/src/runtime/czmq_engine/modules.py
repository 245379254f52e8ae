"""Imports modules, by name or from a file."""

from __future__ import annotations

import importlib
import os
import sys
from types import ModuleType

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def follow_path(value: Any, path: list[str]) -> Any:
    """Follows a path of attributes, keys or indexes, starting at a value."""
    for name in path:
        if isinstance(value, dict) and name in value:
            value = value[name]
        elif isinstance(value, (list, tuple)) and name.isdigit():
            value = value[int(name)]
        elif isinstance(value, ModuleType) and not hasattr(value, name):
            value = import_submodule(value, name)
        else:
            value = getattr(value, name)
    return value


def import_submodule(parent: ModuleType, name: str) -> Any:
    """Returns a submodule such as `os.path`, and imports it if necessary."""
    full = f'{parent.__name__}.{name}'
    try:
        return importlib.import_module(full)
    except ModuleNotFoundError as error:
        if error.name not in (full, parent.__name__):
            raise
        raise AttributeError(f'module {parent.__name__!r} has no attribute {name!r}') from None


def is_file(module: str) -> bool:
    is_here = module.endswith('.py') and os.path.isfile(module)
    return is_here or module.startswith(('file:', '.')) or '/' in module


def load(module: str) -> ModuleType:
    """Imports a module by its name, or by the path or file: URL of its source."""
    if not is_file(module):
        return importlib.import_module(module)
    if module.startswith('file:'):
        from urllib.parse import unquote, urlparse

        module = unquote(urlparse(module).path)
    elif not os.path.isfile(module):
        raise FileNotFoundError(
            2,
            f'There is no file {module} in {os.getcwd()}, the working folder of the engine. '
            f'For a file beside yours, use new URL({module!r}, import.meta.url)',
        )
    folder, file = os.path.split(os.path.realpath(module))
    path, name = os.path.join(folder, file), os.path.splitext(file)[0]
    if file in state.engine.installed.texts and folder == os.getcwd():
        return importlib.import_module(name)
    while os.path.exists(
        os.path.join(folder, '__init__.py')
    ):  # import it as part of its package, so that it can import its siblings
        folder, package = os.path.split(folder)
        name = f'{package}.{name}'
    if folder not in sys.path:
        sys.path.insert(0, folder)
    return load_file(name, path)


def load_file(name: str, path: str) -> ModuleType:
    from importlib.util import find_spec, module_from_spec, spec_from_file_location

    try:
        spec = find_spec(name)
    except (ImportError, ValueError):  # a dot in the file name is mistaken for a package separator
        spec = None
    if spec and spec.origin and os.path.realpath(spec.origin) == path:
        return importlib.import_module(name)
    if not os.path.exists(path):
        raise FileNotFoundError(2, 'There is no such module on the machine of the engine', path)
    if path not in sys.modules:  # `name` belongs to another module, so the path serves as the name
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
