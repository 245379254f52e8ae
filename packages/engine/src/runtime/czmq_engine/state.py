"""Holds this process's engine, and helpers that all modules use."""

from __future__ import annotations

import importlib
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn


engine: Any = None


def exit_now() -> NoReturn:
    """Exits the process immediately."""
    engine.namespace.remove_folder()
    os._exit(0)


def format_install_advice(name: str) -> str:
    return f'Install it with: {sys.executable} -m pip install {name}'


def import_optional(name: str) -> Any:
    """Imports numpy or pandas on first use. Returns None if it is not installed."""
    try:
        return importlib.import_module(name)
    except ImportError:
        return None
