"""Serialises errors for the program."""

from __future__ import annotations

import importlib
import os
import sys
from itertools import islice

from . import state
from .protocol import MAX_SAFE_INTEGER, SerializationError
from .sources import SOURCE_PREFIX
from .state import format_install_advice

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


MAX_CAUSE_DEPTH, MAX_INNER_ERRORS = 3, 20
MAX_ENTRIES, MAX_FIELD_LENGTH = 100, 65_536
# Packages whose name differs from the name of their module
PACKAGES = {
    'bs4': 'beautifulsoup4',
    'cv2': 'opencv-python',
    'PIL': 'pillow',
    'skimage': 'scikit-image',
    'sklearn': 'scikit-learn',
    'yaml': 'pyyaml',
    'dateutil': 'python-dateutil',
}


def describe(error: BaseException, depth: int = 0) -> dict[str, Any]:
    """Returns the body of an ERROR message."""
    try:
        message = str(error)
    except BaseException:
        message = '(this error could not be converted to a string)'
    advice = format_advice(error)
    message += advice
    name = 'TypeError' if isinstance(error, SerializationError) else type(error).__name__
    result: dict[str, Any] = {'type': name, 'message': message}
    result['stack'] = (
        f'{name}: {message}' if isinstance(error, SerializationError) else format_stack(error) + advice
    )
    code = get_code(error)
    if type(code) is str or (type(code) in (int, float) and abs(code) <= MAX_SAFE_INTEGER):
        result['code'] = code
    if isinstance(error, SerializationError):
        result['travel'] = True
        return result
    try:
        return {**result, **get_details(error, depth)}
    except Exception:  # raised by a property or a __repr__
        return result


def get_details(error: Any, depth: int) -> dict[str, Any]:
    """Returns the attributes of an error, its cause, and the errors of a group."""
    own = {name: value for name, value in vars(error).items() if not name.startswith('_')}
    for name in ('stdout', 'filename', 'filename2', 'errno'):  # these are not in the error's __dict__
        if getattr(error, name, None) is not None:
            own[name] = getattr(error, name)
    details: dict[str, Any] = {'fields': summarise(own, 3)} if own else {}
    if depth < MAX_CAUSE_DEPTH and error.__cause__ is not None:
        details['cause'] = describe(error.__cause__, depth + 1)
    if depth < MAX_CAUSE_DEPTH and any(each.__name__ == 'BaseExceptionGroup' for each in type(error).__mro__):
        details['errors'] = [describe(each, depth + 1) for each in error.exceptions[:MAX_INNER_ERRORS]]
    return details


def summarise(value: Any, depth: int) -> Any:
    """Converts a value to plain JSON of limited size."""
    if (
        value is None
        or type(value) is bool
        or (type(value) in (int, float) and abs(value) <= MAX_SAFE_INTEGER)
    ):
        return value
    if depth and isinstance(value, dict):
        return {str(key): summarise(each, depth - 1) for key, each in islice(value.items(), MAX_ENTRIES)}
    if depth and isinstance(value, (list, tuple)):
        return [summarise(each, depth - 1) for each in value[:MAX_ENTRIES]]
    text = value.decode(errors='backslashreplace') if isinstance(value, bytes) else str(value)
    half = MAX_FIELD_LENGTH // 2
    return text if len(text) <= MAX_FIELD_LENGTH else f'{text[:half]}…{text[-half:]}'


def format_advice(error: BaseException) -> str:
    if isinstance(error, ModuleNotFoundError) and error.name:
        return format_import_advice(error.name)
    if isinstance(error, FileNotFoundError):
        return str(state.engine.installed.format_advice(error))
    return ''


def format_import_advice(module: str) -> str:
    """Returns advice for a missing module."""
    from glob import escape, glob

    name = module.partition('.')[0]
    if name in sys.modules:
        return ''
    if name.startswith(SOURCE_PREFIX):
        return (
            '. It is the module of a python() source that this engine has not run. '
            'Define classes whose objects are pickled in a file, and use module()'
        )
    by_url = 'give module() the URL of its file'
    nearby = [path for folder in ('*', '..', '../*') for path in glob(f'{folder}/{escape(name)}.py')]
    if nearby:
        return f' in {os.path.abspath("")}, but there is {nearby[0]}. Set cwd to its folder, or {by_url}'
    own = f'If it is your own module, put it in {os.path.abspath("")}, or {by_url}'
    if not name.isidentifier() or module.endswith('.py'):
        return f'. {own}'
    return f' in {sys.executable}. {format_install_advice(PACKAGES.get(name, name))}\n{own}'


def get_code(error: BaseException) -> Any:
    """Returns an error's `code` attribute, or the name of a system error, such as ENOENT."""
    if isinstance(error, OSError) and error.errno:
        import errno

        return errno.errorcode.get(error.errno)
    try:
        return getattr(error, 'code', None)
    except Exception:
        return None


def format_stack(error: BaseException) -> str:
    """Returns the traceback as Python prints it, without the frames of this package."""
    import traceback

    try:
        report = traceback.TracebackException.from_exception(error)
        each: Any = report
        while each:
            each.stack = traceback.StackSummary.from_list(
                [frame for frame in each.stack if is_user_file(frame.filename)]
            )
            each = each.__cause__ or each.__context__
        return ''.join(report.format()).rstrip()
    except Exception:
        return type(error).__name__


def is_user_file(file: str) -> bool:
    return (
        os.path.dirname(file) != PACKAGE_FOLDER
        and file != importlib.__file__
        and not file.startswith('<frozen importlib')
    )


PACKAGE_FOLDER = os.path.dirname(__file__)


async def capture_outcome(awaitable: Any) -> tuple[Any, BaseException | None]:
    """Returns an awaitable's value and error as a pair, so that the error does not pass through asyncio."""
    try:
        return await awaitable, None
    except BaseException as error:
        return None, error
