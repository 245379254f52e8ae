"""Converts the time columns of pandas and polars. Each becomes a kind, data, a type and a mark."""

from __future__ import annotations

import sys

from .state import import_optional
from .time_marks import MAX_MS_IN_NS, NS_PER_MS, NS_PER_UNIT, format_column_mark, get_unit
from .times import (
    DAY_MS,
    MAX_LOCAL_MS,
    MIN_LOCAL_MS,
    QUARTER_HOUR_MS,
    check_local_time,
    find_local_offsets,
    get_local_shift,
    to_local_milliseconds,
    to_utc_milliseconds,
)
from .zones import LOCAL_ZONE, get_zone_name

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

ZONE_PREFIX = 'datetime:'


def get_time_type(zone: str) -> str:
    return 'datetime' if zone in ('', 'UTC') else ZONE_PREFIX + zone


def encode_naive_times(values: Any, np: Any) -> tuple:
    times, offsets = to_local_milliseconds(values, np)
    return 'date', times, 'datetime', format_column_mark('', values, offsets, np)


def encode_aware_times(utc: Any, offsets: Any, zone: str, np: Any) -> tuple:
    mark = format_column_mark(zone, utc, offsets, np)
    return 'date', to_utc_milliseconds(utc, np), get_time_type(zone), mark


def encode_pandas_times(series: Any, np: Any) -> tuple:
    zone = series.dt.tz
    if zone is None:
        return encode_naive_times(to_datetime64(series), np)
    utc = to_datetime64(series.dt.tz_convert(None))
    return encode_aware_times(utc, find_pandas_offsets(utc, zone, np), get_zone_name(zone), np)


def to_datetime64(series: Any) -> Any:
    arrow_type = getattr(series.dtype, 'pyarrow_dtype', None)
    return series.to_numpy(arrow_type and f'datetime64[{arrow_type.unit}]')


def find_pandas_offsets(utc: Any, zone: Any, np: Any) -> Any:
    """Returns a zone's UTC offsets in milliseconds for an array of datetime64."""
    if str(zone) == 'UTC':
        return np.zeros(len(utc))

    # The wall time must not leave the range of the unit or of Python, as it could at Timestamp.max
    limit = MAX_MS_IN_NS - DAY_MS
    size = NS_PER_UNIT[get_unit(utc, np)]
    least, most = (-limit, limit) if size == 1 else (MIN_LOCAL_MS, MAX_LOCAL_MS)
    counts = np.where(np.isnat(utc), 0, utc.view('i8'))
    counts = counts.clip(least * NS_PER_MS // size, most * NS_PER_MS // size)
    times = counts.view(utc.dtype)

    if repr(zone) == LOCAL_ZONE:  # pandas would take 20 microseconds for each row
        return find_local_offsets(to_utc_milliseconds(times, np).astype('i8'), np)
    walls = sys.modules['pandas'].DatetimeIndex(times, tz='UTC').tz_convert(zone).tz_localize(None)
    return (walls.to_numpy(utc.dtype).view('i8') - counts) * size // NS_PER_MS


def encode_polars_times(series: Any) -> tuple:
    zone, np = series.dtype.time_zone, import_optional('numpy')
    if np is None:
        return list_polars_times(series)
    values = series.to_numpy()
    if zone is None:
        return encode_naive_times(values, np)
    offsets = series.dt.replace_time_zone(None).dt.epoch('ms') - series.dt.epoch('ms')
    return encode_aware_times(values, offsets.fill_null(0).to_numpy(), zone, np)


def list_polars_times(series: Any) -> tuple:
    """Without numpy, each time is sent with its own mark."""
    zone = series.dtype.time_zone
    if zone is None:
        walls = series.dt.epoch('ms').drop_nulls()
        if (walls % DAY_MS != 0).any():
            for quarter in (walls // QUARTER_HOUR_MS * QUARTER_HOUR_MS).unique().to_list():
                check_local_time(quarter, get_local_shift(quarter))
    return 'values', series.to_list(), get_time_type(zone or '')
