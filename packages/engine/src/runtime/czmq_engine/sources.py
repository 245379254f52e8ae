"""Compiles code that arrives as text."""

from __future__ import annotations

from collections import OrderedDict

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


AWAIT = 0x2000  # ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
COROUTINE = 0x80  # inspect.CO_COROUTINE


class Sources:
    """Compiles text once, and makes its lines known, so tracebacks and `inspect` can show them."""

    LIMIT = 20_000_000  # characters that are remembered

    def __init__(self) -> None:
        self.codes: OrderedDict = OrderedDict()
        self.count = self.size = 0

    def compile(self, source: str, mode: str) -> Any:
        """Returns the code of an expression (`eval`), of statements (`exec`), or of a function (`def`)."""
        code = self.codes.get((source, mode))
        if code:
            return code
        self.count += 1
        name, text = f'<code {self.count}>', source.strip() if mode == 'eval' else dedented(source)
        self.remember(name, text)
        code = compile(
            enclose(text, name) if mode == 'def' else text, name, mode.replace('def', 'exec'), AWAIT, True
        )
        self.codes[source, mode] = code
        return code

    def remember(self, name: str, text: str) -> None:
        import linecache

        linecache.cache[name] = (len(text), None, text.splitlines(True), name)
        self.size += len(text) + 1000
        while self.size > self.LIMIT and self.codes:
            (source, _), code = self.codes.popitem(last=False)
            linecache.cache.pop(code.co_filename, None)
            self.size -= len(source) + 1000


def dedented(source: str) -> str:
    """Returns source as it would stand in a file: in a program it may be indented as a whole."""
    if not source[:1].isspace():
        return source
    from textwrap import dedent

    return dedent(source)


def enclose(text: str, name: str) -> Any:
    """Returns the syntax tree of a function that runs the source, and returns the last function or class in it.

    So functions of the source see each other and the variables of the engine, and leave no names behind."""
    import ast

    tree: Any = ast.parse(text, name)
    found = [
        each for each in tree.body if isinstance(each, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef))
    ]
    if not found:
        raise TypeError('python() needs an expression that is a function, or source with a def or class')
    outer: Any = ast.parse('def define(): pass').body[0]
    result = ast.Return(ast.Name(found[-1].name, ast.Load()))
    outer.body = [*tree.body, ast.fix_missing_locations(ast.copy_location(result, found[-1]))]
    tree.body = [outer]
    return tree
