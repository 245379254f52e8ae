"""Tables: frames and series of pandas and polars as columns, and columns as a DataFrame.

A column is its name, its kind and its data: message/table-codec.ts describes the kinds.
"""

from __future__ import annotations

import sys

from .objects import is_instance
from .protocol import SAFE, SerializationError
from .state import how_to_install, optional_module
from .times import local_milliseconds, utc_milliseconds

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

MISSING = 2  # among booleans


def columns_of(value: Any) -> list[list] | None:
    """Returns None if the value is not a table."""
    if is_instance(value, 'pandas', 'DataFrame') or is_instance(value, 'pandas', 'Series'):
        columns = [[name, *pandas_column(series)] for name, series in pandas_series(value)]
    elif is_instance(value, 'polars', 'DataFrame'):
        columns = [[series.name, *polars_column(series)] for series in value.get_columns()]
    elif is_instance(value, 'polars', 'Series'):
        columns = [[value.name or 'value', *polars_column(value)]]
    else:
        return None
    names = {'__proto__'}
    for name, _, _ in columns:
        if name in names:
            what = 'a column' if name == '__proto__' else 'two columns'
            raise SerializationError(f'has {what} named {name!r}, which a Table cannot have. Rename it')
        names.add(name)
    return columns


def pandas_series(table: Any) -> list[tuple[str, Any]]:
    """Returns the levels of the index, unless they only number the rows, and then the columns."""
    pd, index = sys.modules['pandas'], table.index
    if table.ndim == 1:
        own = [('value' if table.name is None else name_of(table.name), table)]
        is_numbering = isinstance(index, pd.RangeIndex)  # other integers may be what value_counts has counted
    else:
        own = [(name_of(label), series) for label, series in table.items()]
        is_numbering = index.dtype.kind in 'iu' or index.empty
    if is_numbering and index.names == [None]:
        return own
    levels, by_name = [], dict(own)
    for level, label in enumerate(index.names):
        unnamed = 'index' if index.nlevels == 1 and 'index' not in by_name else f'level_{level}'
        name, values = unnamed if label is None else name_of(label), index.get_level_values(level)
        if name in by_name and values.equals(pd.Index(by_name[name])):
            continue
        # As the result of groupby('city')['city'].count() has
        levels.append((f'{name}_index' if name in by_name else name, pd.Series(values)))
    return levels + own


def name_of(label: Any) -> str:
    """Joins the levels of a label such as ('price', 'mean')."""
    return '_'.join(str(part) for part in label if part != '') if isinstance(label, tuple) else str(label)


def pandas_column(series: Any) -> tuple[str, Any]:
    np, dtype = sys.modules['numpy'], series.dtype
    if dtype.name == 'category':
        codes, categories = series.cat.codes.to_numpy(), series.cat.categories
        if (codes >= 0).all():
            return pandas_column(categories.take(codes).to_series())
        known = [*categories.tolist(), None]  # the code of a missing value is -1
        return 'values', [known[code] for code in codes.tolist()]
    if dtype.kind == 'M' and 'date32' not in dtype.name and 'date64' not in dtype.name:
        if series.dt.tz is None:
            return 'date', local_milliseconds(series.to_numpy('datetime64[ms]'), np)
        return 'date', utc_milliseconds(series.dt.tz_convert(None).to_numpy('datetime64[ms]'), np)
    if isinstance(dtype, np.dtype) and dtype.kind in 'biuf':
        return numeric_column(series.to_numpy(), None)
    missing = series.isna().to_numpy()
    if dtype.kind in 'biuf' and hasattr(dtype, 'numpy_dtype'):
        zero = dtype.numpy_dtype.type(0)
        return numeric_column(series.to_numpy(dtype.numpy_dtype, na_value=zero), missing)
    return 'values', without(series.tolist(), missing)


def polars_column(series: Any) -> tuple[str, Any]:
    is_numeric = series.dtype.is_integer() or series.dtype.is_float()
    if not is_numeric or '128' in str(series.dtype) or not optional_module('numpy'):
        return 'values', series.to_list()
    return numeric_column(series.fill_null(0).to_numpy(), series.is_null().to_numpy())


def numeric_column(values: Any, missing: Any) -> tuple[str, Any]:
    """Returns the kind and data of an array whose values are valid unless they are marked as missing."""
    kind, is_whole = values.dtype.kind, missing is None or not missing.any()
    if is_whole and kind != 'b' and (kind == 'f' or values.itemsize < 8):
        return 'array', values
    if kind in 'iu' and len(values) and (int(values.max()) > SAFE or int(values.min()) < -SAFE):
        return ('array', values) if is_whole else ('values', without(values.tolist(), missing))
    data = values.astype('u1' if kind == 'b' else 'f8')
    if not is_whole:
        data[missing] = MISSING if kind == 'b' else float('nan')
    return {'b': 'boolean', 'f': 'array'}.get(kind, 'integer'), data


def without(values: list, missing: Any) -> list:
    for index in missing.nonzero()[0].tolist():
        values[index] = None
    return values


def to_data_frame(length: int, columns: list[list]) -> Any:
    pd = pandas()
    data = {name: column_from(kind, values, pd) for name, kind, values in columns}
    return pd.DataFrame(data, index=pd.RangeIndex(length), copy=False)


def pandas() -> Any:
    pd = optional_module('pandas')
    if pd is None:
        raise TypeError(f'a Table needs pandas. {how_to_install("pandas")}')
    return pd


def column_from(kind: str, data: Any, pd: Any) -> Any:
    np = sys.modules['numpy']
    if kind == 'integer' and not np.isnan(data).any():
        return data.astype('i8')
    if kind == 'boolean':
        missing = data == MISSING
        return pd.arrays.BooleanArray(data == 1, missing) if missing.any() else data == 1
    if kind == 'date':
        missing = np.isnan(data)
        times = np.where(missing, 0, data).astype('i8').astype('datetime64[ms]')
        times[missing] = np.datetime64('NaT')
        return pd.to_datetime(times, utc=True).array
    if kind == 'values':
        # pandas would make floats of large integers beside None
        return pd.Series(data, dtype=None if set(map(type, data)) - {type(None)} == {str} else object)
    return data
