"""The engine of this process."""

from __future__ import annotations

import importlib
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn


engine: Any = None


def leave() -> NoReturn:
    """Ends the process at once."""
    engine.namespace.remove_folder()
    os._exit(0)


def how_to_install(name: str) -> str:
    return f'Install it with: {sys.executable} -m pip install {name}'


def optional_module(name: str) -> Any:
    """Imports numpy or pandas at its first use. Returns None if this interpreter does not have it."""
    try:
        return importlib.import_module(name)
    except ImportError:
        return None
