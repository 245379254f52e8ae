"""Updates the engine's variables that hold code which `install` has replaced. See runtime/install.ts."""

from __future__ import annotations

from types import FunctionType, MethodType

from .modules import load
from .sources import SOURCE_PREFIX

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn, Tuple

    Export = Tuple[str, str]  # a module's name, and the name of its attribute, or '' for the module itself


class Outdated:
    """Stands in for the value of a variable, and fails at any use."""

    def __init__(self, message: str, export: Export | None = None) -> None:
        # With `export`, a later installation tries to load the value again
        vars(self).update(_message=message, _export=export)

    def _fail(self, *_: Any, **__: Any) -> NoReturn:
        raise RuntimeError(vars(self)['_message'])

    __getattr__ = __setattr__ = __call__ = __bool__ = __eq__ = __str__ = _fail
    __getitem__ = __setitem__ = __iter__ = __len__ = __contains__ = _fail


def check_not_outdated(value: Any) -> Any:
    return value._fail() if type(value) is Outdated else value


def update_variables(
    variables: dict[str, Any], unloaded: dict[str, Any], source_files: dict[str, str]
) -> set[str]:
    """Returns the names of the variables that it has changed.

    `source_files` has the module names of python() sources, by the file name of their code.
    """
    exports = list_exports(unloaded)
    changed = set()
    for name, value in list(variables.items()):
        export = vars(value)['_export'] if type(value) is Outdated else exports.get(id(value))
        if export:
            update = load_again(name, export)
        else:
            origin = next((each for each in list_origins(value, source_files) if each in unloaded), None)
            if origin is None:
                continue
            maker = 'a python() source' if origin.startswith(SOURCE_PREFIX) else origin
            update = Outdated(
                f'The variable {name} was made by the code of {maker} that install() has replaced. Create it again'
            )

        if variables.get(name) is value:  # with `concurrency`, a task may have assigned it meanwhile
            variables[name] = update
            changed.add(name)
    return changed


def list_exports(unloaded: dict[str, Any]) -> dict[int, Export]:
    """Returns the modules, and the functions and classes that they define, by id."""
    exports = {}
    for name, module in unloaded.items():
        if name.startswith(SOURCE_PREFIX):  # it cannot be imported
            continue
        exports[id(module)] = name, ''
        for attribute, value in list(getattr(module, '__dict__', {}).items()):
            if get_defining_module(value) == name:
                exports[id(value)] = name, attribute
    return exports


def get_defining_module(value: Any) -> Any:
    """Returns the module name of a class or function, also behind a decorator such as `lru_cache`."""
    if issubclass(type(value), (type, FunctionType)):
        return value.__module__
    try:
        return object.__getattribute__(value, '__dict__').get('__module__') if callable(value) else None
    except AttributeError:
        return None


def list_origins(value: Any, source_files: dict[str, str]) -> list[Any]:
    """Returns the names of the modules whose code a value would run."""
    if type(value) is MethodType:
        return list_origins(value.__self__, source_files)
    # A function of a source that has no closure sees only the engine's variables, which are up to date
    if type(value) is FunctionType and value.__closure__ and value.__code__.co_filename in source_files:
        return [source_files[value.__code__.co_filename]]
    classes = value.__mro__ if issubclass(type(value), type) else type(value).__mro__
    return [get_defining_module(value), *(each.__module__ for each in classes)]


def load_again(variable: str, export: Export) -> Any:
    name, attribute = export
    try:
        module = load(name)
        return getattr(module, attribute) if attribute else module
    except (Exception, SystemExit) as error:
        problem = f'{type(error).__name__}: {error}'
        return Outdated(
            f'The variable {variable} could not be loaded from {name} after install(): {problem}', export
        )
