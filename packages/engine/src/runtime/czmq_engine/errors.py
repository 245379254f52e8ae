"""Describes errors for the program."""

from __future__ import annotations

import importlib
import os
import sys

from .state import how_to_install
from .values import SerializationError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def describe(error: BaseException) -> dict[str, Any]:
    """Returns what the program is told of an error."""
    try:
        message = str(error)
    except BaseException:
        message = '(the text of this error could not be made)'
    missing = error.name.partition('.')[0] if isinstance(error, ModuleNotFoundError) and error.name else ''
    advice = (
        f' in {sys.executable}. {how_to_install(missing)}' if missing and missing not in sys.modules else ''
    )
    message += advice
    name = 'TypeError' if isinstance(error, SerializationError) else type(error).__name__
    result: dict[str, Any] = {'type': name, 'message': message}
    result['stack'] = (
        f'{name}: {message}' if isinstance(error, SerializationError) else stack_of(error) + advice
    )
    code = code_of(error)
    if type(code) in (str, int, float):
        result['code'] = code
    if isinstance(error, SerializationError):
        result['travel'] = True
    return result


def code_of(error: BaseException) -> Any:
    """Returns the attribute `code` of an error, or the name of an error of the system, such as ENOENT."""
    if isinstance(error, OSError) and error.errno:
        import errno

        return errno.errorcode.get(error.errno)
    try:
        return getattr(error, 'code', None)
    except Exception:
        return None


def stack_of(error: BaseException) -> str:
    """Returns the traceback as Python prints it, without the frames of this package."""
    import traceback

    try:
        report = traceback.TracebackException.from_exception(error)
        each: Any = report
        while each:
            each.stack = traceback.StackSummary.from_list(
                [frame for frame in each.stack if is_of_user(frame.filename)]
            )
            each = each.__cause__ or each.__context__
        return ''.join(report.format()).rstrip()
    except Exception:
        return type(error).__name__


def is_of_user(file: str) -> bool:
    return (
        os.path.dirname(file) != FOLDER
        and file != importlib.__file__
        and not file.startswith('<frozen importlib')
    )


FOLDER = os.path.dirname(__file__)
