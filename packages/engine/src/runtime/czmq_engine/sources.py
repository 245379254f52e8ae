"""Compiles code that arrives as text."""

from __future__ import annotations

from collections import OrderedDict

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


SOURCE_PREFIX = 'czmq_source_'  # the name prefix of the modules that python() creates
AWAIT = 0x2000  # ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
COROUTINE = 0x80  # inspect.CO_COROUTINE


class Sources:
    """Compiles and caches code, and registers its lines so that tracebacks and `inspect` can show them."""

    LIMIT = 20_000_000  # the size of the cache in characters

    def __init__(self) -> None:
        self.codes: OrderedDict = OrderedDict()
        self.sizes: OrderedDict[str, int] = OrderedDict()  # by file name
        self.count = self.size = 0

    def compile(self, source: str, mode: str) -> Any:
        """Returns the code of an expression (`eval`), or of statements (`exec`)."""
        code = self.codes.get((source, mode))
        if code:
            return code
        text = source.strip() if mode == 'eval' else dedent_source(source)
        code = self.codes[source, mode] = compile(text, self.name(text), mode, AWAIT, True)
        return code

    def name(self, text: str) -> str:
        """Registers the text's lines under a new file name, and returns that name."""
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


def dedent_source(source: str) -> str:
    """Removes the common indentation that source may have inside a JavaScript template string."""
    if not source[:1].isspace():
        return source
    from textwrap import dedent

    return dedent(source)
