"""Runs `setup` again when `install` has replaced code that it has imported. See runtime/repeated-setup.ts."""

from __future__ import annotations

import sys

from .assignments import Assignments, is_same

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable


class RepeatedSetup:
    def __init__(self, assignments: Assignments) -> None:
        self.assignments = assignments
        self.namespace = assignments.namespace
        self.load_and_call: Callable[[], None] = lambda: None
        self.is_outdated = False  # it stays set after a failure, so that the next installation tries again
        self.imported_modules: set[str] = set()
        self.created_names: set[str] = set()

    def run(self, load_and_call: Callable[[], None], watches: bool) -> None:
        """Runs `setup` for the first time."""
        self.load_and_call = load_and_call
        self.observe([])
        if watches:
            self.assignments.watch_setup_variables()

    def keep_prepared(self, install: Callable[[], Iterable[str]]) -> None:
        """Runs an installation, which returns the unloaded modules, and then `setup` if that is outdated."""
        # List them first, because the installation itself assigns the variables that hold old code
        assigned = [name for name in self.created_names if not self.assignments.has_setup_value(name)]
        if not self.imported_modules.isdisjoint(install()):
            self.is_outdated = True
        if not self.is_outdated:
            return

        try:
            self.observe(assigned)
        except (Exception, SystemExit) as error:
            raise RuntimeError(
                'setup has imported code that install() has replaced, and failed when it ran again: '
                f'{type(error).__name__}: {error}. Fix that and install the files again, or call restart()'
            ) from error
        self.is_outdated = False

    def observe(self, assigned: list[str]) -> None:
        """Runs `setup`. The `assigned` variables keep their values."""
        variables = self.namespace.variables
        before, modules = dict(variables), set(sys.modules)
        try:
            self.load_and_call()
        finally:
            self.imported_modules |= set(sys.modules) - modules
            for name in self.namespace.names():
                if not is_same(before.get(name, self), variables.get(name)):
                    self.created_names.add(name)

            kept: dict[str, Any] = {name: before[name] for name in assigned if name in before}
            variables.update(kept)
            self.assignments.record_setup_values(self.created_names - set(kept))
