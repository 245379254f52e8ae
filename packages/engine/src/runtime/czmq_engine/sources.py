"""Compiles code that arrives as text."""

from __future__ import annotations

from collections import OrderedDict

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


SOURCE_PREFIX = 'czmq_source_'  # of the modules of python()
AWAIT = 0x2000  # ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
COROUTINE = 0x80  # inspect.CO_COROUTINE


class Sources:
    """Compiles text once, and makes its lines known, so tracebacks and `inspect` can show them."""

    LIMIT = 20_000_000  # characters that are remembered

    def __init__(self) -> None:
        self.codes: OrderedDict = OrderedDict()
        self.sizes: OrderedDict[str, int] = OrderedDict()  # by file name
        self.count = self.size = 0

    def compile(self, source: str, mode: str) -> Any:
        """Returns the code of an expression (`eval`), or of statements (`exec`)."""
        code = self.codes.get((source, mode))
        if code:
            return code
        text = source.strip() if mode == 'eval' else dedented(source)
        code = self.codes[source, mode] = compile(text, self.name(text), mode, AWAIT, True)
        return code

    def name(self, text: str) -> str:
        """Returns a new file name for the text."""
        import linecache

        self.count += 1
        name = f'<code {self.count}>'
        linecache.cache[name] = (len(text), None, text.splitlines(True), name)
        self.sizes[name] = len(text) + 1000
        self.size += self.sizes[name]
        while self.size > self.LIMIT and len(self.sizes) > 1:
            oldest, size = self.sizes.popitem(last=False)
            linecache.cache.pop(oldest, None)
            self.size -= size
            if self.codes and next(iter(self.codes.values())).co_filename == oldest:
                self.codes.popitem(last=False)
        return name


def dedented(source: str) -> str:
    """Returns source as it would stand in a file: in a program it may be indented as a whole."""
    if not source[:1].isspace():
        return source
    from textwrap import dedent

    return dedent(source)
