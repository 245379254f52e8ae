"""Runs a `python()` source that contains a def or class as its own module.

A self-contained source runs exactly like an imported file. A source that uses the engine's variables needs
them as its globals. Such a source runs as the body of a function, so that its own top-level names become
locals. Either way, two sources never share their top-level names.
"""

from __future__ import annotations

import ast
import builtins
import os
import symtable
import sys
from contextlib import suppress
from types import ModuleType

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator

DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)


def run_source(text: str, file: str, module: ModuleType, variables: dict[str, Any]) -> Any:
    """Runs the source in the module, and returns its last function or class."""
    tree = ast.parse(text, file)
    defined = [each.name for each in tree.body if isinstance(each, DEFINITIONS)]
    if not defined:
        raise TypeError('python() needs an expression that is a function, or source with a def or class')
    compile(tree, file, 'exec', dont_inherit=True)  # raises the syntax errors that it would have as a file
    table = build_symbol_table(text, file)
    own = {each.get_name() for each in table.get_symbols() if each.is_assigned() or each.is_imported()}
    own -= {name for each in tree.body if isinstance(each, ast.Global) for name in each.names}
    if uses_variables(tree, set(find_global_names(table)) - own, variables):
        check_globals(table, own, set())
        stars = StarImports()
        run_enclosed(stars.visit(tree), file, module, own | stars.names, variables)
    else:
        exec(compile(tree, file, 'exec', dont_inherit=True), vars(module))
    return getattr(module, defined[-1])


def build_symbol_table(text: str, file: str) -> symtable.SymbolTable:
    """Returns the symbol table of a source.

    Since Python 3.12, a comprehension's variable is listed in the enclosing scope. A generator's variable is
    not, so comprehensions are converted to generators first.
    """
    if sys.version_info >= (3, 12):
        text = ast.unparse(Generators().visit(ast.parse(text, file)))
    return symtable.symtable(text, file, 'exec')


def find_global_names(table: symtable.SymbolTable) -> Iterator[str]:
    yield from (each.get_name() for each in table.get_symbols() if each.is_global())
    for child in table.get_children():
        yield from find_global_names(child)


def uses_variables(tree: ast.Module, free: set[str], variables: dict[str, Any]) -> bool:
    """Returns whether the source needs the engine's variables. `free` are the globals that it does not bind."""
    body = [each for each in tree.body if not isinstance(each, (ast.Import, ast.ImportFrom))]
    # A source with a single function may look up variables at run time
    if len(body) == 1 and free & {'globals', 'eval', 'exec'}:
        return True
    if any(isinstance(each, ast.alias) and each.name == '*' for each in ast.walk(tree)):
        # Any other free name may come from that import
        declared = {name for each in ast.walk(tree) if isinstance(each, ast.Global) for name in each.names}
        return any(name in variables or name in declared for name in free if not name.startswith('__'))
    return any(name in variables or not hasattr(builtins, name) for name in free if not name.startswith('__'))


def check_globals(table: symtable.SymbolTable, own: set[str], hidden: set[str]) -> None:
    """Rejects a `global` statement whose name is also a local of an outer function (one of `hidden`).

    `Nonlocals` rewrites the statement to `nonlocal`, which would then refer to that local.
    """
    for child in table.get_children():
        symbols = child.get_symbols()
        for name in own & hidden & {each.get_name() for each in symbols if each.is_declared_global()}:
            raise TypeError(
                f'{child.get_name()} declares global {name}, but a function around it has a local {name}. '
                'A source that uses variables of the engine cannot have both. Rename one'
            )
        is_function = isinstance(child, symtable.Function)
        local = {each.get_name() for each in symbols if is_function and each.is_local()}
        check_globals(child, own, hidden | local)


def run_enclosed(tree: Any, file: str, module: ModuleType, own: set[str], variables: dict[str, Any]) -> None:
    futures = [each for each in tree.body if getattr(each, 'module', None) == '__future__']
    # dataclasses resolves annotations in the module of a class, while the class is being defined
    for node in ast.walk(tree):
        if isinstance(node, ast.ClassDef):
            first = 0 if ast.get_docstring(node) is None else 1
            node.body[first:first] = ast.parse(f'__module__ = {module.__name__!r}').body
    parameters: dict[str, Any] = {
        '__name__': module.__name__,
        '__file__': module.__file__,
        '__locals__': locals,
    }
    parameters['__publish__'] = vars(module).update
    for name in {'eval', 'exec'} - set(variables):
        parameters[name] = with_source_names(getattr(builtins, name), module, variables)
    outer: Any = ast.parse(f'def define({", ".join(parameters)}): pass').body[0]
    for each in tree.body:
        if each not in futures:
            statement = each if isinstance(each, ast.Global) else Nonlocals(own).visit(each)
            outer.body += [statement, *ast.parse('__publish__(__locals__())').body]
    tree.body = [*futures, outer]
    made: dict[str, Any] = {}
    exec(compile(ast.fix_missing_locations(tree), file, 'exec', dont_inherit=True), variables, made)
    made['define'](**parameters)
    for value in vars(module).values():
        name = getattr(value, '__qualname__', '') if callable(value) else ''
        # rename it, so that pickle can find it
        if isinstance(name, str) and name.startswith('define.<locals>.'):
            with suppress(AttributeError):
                value.__qualname__, value.__module__ = name[len('define.<locals>.') :], module.__name__


def with_source_names(builtin: Any, module: ModuleType, variables: dict[str, Any]) -> Any:
    """Returns an `eval` or `exec` that sees the source's top-level names and the engine's variables."""

    def run(code: Any, globals: Any = None, locals: Any = None, **options: Any) -> Any:
        if globals is not None:
            return builtin(code, globals, locals, **options)
        own = {name: value for name, value in vars(module).items() if not name.startswith('__')}
        before = {**variables, **own}
        scope = dict(before)
        try:
            return builtin(code, scope, sys._getframe(1).f_locals if locals is None else locals, **options)
        finally:
            variables.update(
                {name: value for name, value in scope.items() if before.get(name, scope) is not value}
            )

    return run


class Generators(ast.NodeTransformer):
    """Replaces comprehensions by generator expressions with the same names."""

    def visit(self, node: Any) -> Any:
        node = self.generic_visit(node)
        if isinstance(node, ast.DictComp):
            return ast.GeneratorExp(ast.Tuple([node.key, node.value], ast.Load()), node.generators)
        is_comprehension = isinstance(node, (ast.ListComp, ast.SetComp))
        return ast.GeneratorExp(node.elt, node.generators) if is_comprehension else node


class StarImports(ast.NodeTransformer):
    """Expands `import *` to explicit names."""

    def __init__(self) -> None:
        self.names: set[str] = set()

    def visit_ImportFrom(self, node: ast.ImportFrom) -> Any:
        if node.names[0].name != '*' or node.level:
            return node
        found: dict[str, Any] = {}
        exec(f'from {node.module} import *', {}, found)
        self.names.update(found)
        node.names = [ast.alias(name, None) for name in found]
        return node if found else ast.Pass()


class Nonlocals(ast.NodeTransformer):
    """Rewrites `global` to `nonlocal` for the source's top-level names."""

    def __init__(self, own: set[str]) -> None:
        self.own = own

    def visit_Global(self, node: ast.Global) -> Any:
        return [
            ast.copy_location((ast.Nonlocal if name in self.own else ast.Global)([name]), node)
            for name in node.names
        ]


def new_module(name: str, text: str, folder: str) -> ModuleType:
    """Creates a module with a file, so that even spawned multiprocessing children can import it."""
    module = sys.modules[name] = ModuleType(name)
    module.__file__ = os.path.join(folder, f'{name}.py')
    with open(module.__file__, 'w', encoding='utf-8', errors='backslashreplace') as file:
        file.write(text)
    with suppress(OSError):  # the link already exists, unless this is the first source
        os.symlink(os.path.dirname(__file__), os.path.join(folder, __package__ or ''))
    return module


def remove_module(name: str) -> None:
    with suppress(KeyError, OSError):
        os.remove(sys.modules.pop(name).__file__ or '')
