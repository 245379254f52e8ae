"""Converts objects to simpler values for JavaScript, without importing their modules."""

from __future__ import annotations

import sys

from .protocol import SerializationError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable


def is_instance(value: Any, module: str, name: str) -> bool:
    found = getattr(sys.modules.get(module), name, None)
    return isinstance(found, type) and isinstance(value, found)


def dump_model(model: Any) -> Any:
    return model.model_dump() if hasattr(model, 'model_dump') else model.dict()


CONVERTERS: tuple[tuple[str, str, Callable[[Any], Any]], ...] = (
    ('enum', 'Enum', lambda member: member.value),
    ('datetime', 'date', lambda date: date.isoformat()),
    ('datetime', 'time', lambda time: time.isoformat()),
    ('decimal', 'Decimal', str),
    ('uuid', 'UUID', str),
    ('pathlib', 'PurePath', str),
    ('pydantic.main', 'BaseModel', dump_model),
    ('pydantic.v1', 'BaseModel', dump_model),
    ('numpy', 'dtype', str),
    ('pandas.api.extensions', 'ExtensionDtype', str),
    ('pandas', 'Period', str),
    ('pandas', 'Interval', str),
    ('pandas', 'Index', list),
    ('pandas.api.extensions', 'ExtensionArray', list),
)

ADVICE = {
    'timedelta': 'Convert it with total_seconds()',
    'Timedelta': 'Convert it with total_seconds(), or a column with dt.total_seconds()',
    'longdouble': 'Convert it with float(), which rounds',
    'float128': 'Convert it with float(), which rounds',
    'generator': 'Read it with stream(), or make a list of it',
    'async_generator': 'Read it with stream()',
    'LazyFrame': 'Call its collect()',
    'duckdb.DuckDBPyRelation': 'Convert it with df()',
    **dict.fromkeys(
        ('pyarrow.Table', 'pyarrow.RecordBatch', 'pyarrow.ChunkedArray'), 'Convert it with to_pandas()'
    ),
    **dict.fromkeys(
        ('range', 'dict_keys', 'dict_values', 'dict_items', 'map', 'filter', 'zip', 'enumerate', 'deque'),
        'Convert it with list()',
    ),
}


def simplify(value: Any) -> Any:
    """Returns the value to send instead of an object."""
    for module, name, convert in CONVERTERS:
        if is_instance(value, module, name):
            return convert(value)
    if hasattr(type(value), '__dataclass_fields__'):
        from dataclasses import fields

        return {field.name: getattr(value, field.name) for field in fields(value)}
    if value is getattr(sys.modules.get('pandas'), 'NA', None):
        return None
    name = type(value).__qualname__
    package = str(type(value).__module__).partition('.')[0].lstrip('_')
    if f'{package}.{name}' in ADVICE:
        name = f'{package}.{name}'
    raise SerializationError(
        f'is {"an" if name[:1] in "AEIOUaeio" else "a"} {name}, which cannot leave the engine. '
        + ADVICE.get(name, 'Keep it in a variable, and return only the parts that you need')
    )
