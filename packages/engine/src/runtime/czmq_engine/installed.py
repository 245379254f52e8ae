"""The source files that the program installs. Each takes the place of any other module of its name."""

from __future__ import annotations

import importlib
import os
import sys
import threading
from importlib.machinery import PathFinder
from io import FileIO

from .imports import Imports, get_attributes, is_standard

TYPE_CHECKING = False
if TYPE_CHECKING:
    from importlib.machinery import ModuleSpec
    from typing import Any


class Installed:
    """Writes the files and unloads what they replace. It is also their finder, because tasks may change `sys.path`."""

    def __init__(self, imports: Imports) -> None:
        self.imports = imports
        self.folder = ''
        self.texts: dict[str, str | None] = {}  # by file name; None until its installation has succeeded
        self.lock = threading.RLock()  # with `concurrency`, installations must not overlap

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> ModuleSpec | None:
        if path is not None or f'{name}.py' not in self.texts:
            return None
        spec = PathFinder.find_spec(name, [self.folder])
        # An equal file in the working directory has its data files beside it, so it becomes `__file__`
        try:
            with FileIO(f'{name}.py') as file:
                if spec and file.readall().decode() == self.texts[f'{name}.py']:
                    spec.origin = os.path.abspath(f'{name}.py')
        except (OSError, ValueError):
            pass
        return spec

    def write(self, folder: str, files: list[list[str]]) -> dict[str, str]:
        """Writes the files that have changed, and returns their texts by name."""
        from importlib.util import cache_from_source

        latest = {name: text for name, text in files}
        changed = {name: text for name, text in latest.items() if self.texts.get(name) != text}
        for name, text in changed.items():
            path = os.path.realpath(os.path.join(folder, name))
            if not path.startswith(folder + os.sep):
                raise ValueError(f'{name!r} is not a valid file name: it must not lead out of the folder')
            os.makedirs(os.path.dirname(path), exist_ok=True)
            self.texts[name] = None
            with open(path, 'w', encoding='utf-8', newline='') as file:
                file.write(text)
            # Python would reuse the cached bytecode if the new source has the same size and modification second
            if path.endswith('.py') and os.path.exists(cache_from_source(path)):
                os.remove(cache_from_source(path))

        self.folder = folder
        if self not in sys.meta_path:
            sys.meta_path.insert(sys.meta_path.index(PathFinder), self)
        importlib.invalidate_caches()
        return changed

    def unload(self, changed: dict[str, str]) -> dict[str, Any]:
        """Unloads the modules that the files replace, and their importers. Returns them by name."""
        texts = {to_module_name(name): text for name, text in changed.items() if name.endswith('.py')}
        replaced = [
            name
            for name, text in texts.items()
            if self.imports.texts.get(name) != text.encode() and not is_standard(name)
        ]

        outdated = self.imports.add_importers(replaced)
        unloaded = {name: sys.modules.pop(name) for name in outdated if name in sys.modules}
        for name in outdated:
            self.imports.forget(name)
            # `from package import module` would still find it there
            package, _, member = name.rpartition('.')
            if name in unloaded and get_attributes(package).get(member) is unloaded[name]:
                get_attributes(package).pop(member, None)

        self.texts.update(changed)
        return unloaded


def to_module_name(file: str) -> str:
    parts = file[: -len('.py')].split('/')
    return '.'.join(parts[:-1] if parts[-1] == '__init__' else parts)
