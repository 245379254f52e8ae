"""Seeded random times, and checks that they are unchanged after their way to JavaScript and back."""

from __future__ import annotations

import datetime as dt
import importlib.util
import random
from typing import Any

import dateutil.tz
import numpy as np
import pandas as pd

NS_PER_UNIT = {'s': 10**9, 'ms': 10**6, 'us': 1000, 'ns': 1}
HAS_UNITS = not pd.__version__.startswith('1.')
HAS_POLARS = importlib.util.find_spec('polars') is not None
HAS_ARROW = HAS_UNITS and importlib.util.find_spec('pyarrow') is not None
# The zone of the engine that makes the times
LOCAL_ZONE = 'Europe/Berlin'
NAMED_ZONES = [None, None, 'UTC', 'Europe/Berlin', 'America/New_York', 'Australia/Lord_Howe']
OTHER_ZONES = [
    dateutil.tz.gettz('America/New_York'),
    dateutil.tz.tzlocal(),
    dt.timezone(-dt.timedelta(hours=3, minutes=30)),
]
# The changes of the clock in these zones, and the epoch
CHANGES = [
    *('2024-03-31 01:00', '2024-10-27 01:00', '2024-03-10 07:00', '2024-11-03 06:00'),
    *('2024-04-06 15:00', '2024-10-05 15:30', '1970-01-01 00:00'),
]


def draw_nanoseconds(chance: random.Random, unit: str) -> int:
    if chance.random() < 0.3:
        time = chance.randrange(-3 * 10**17, 2 * 10**18)
    else:
        spread = chance.choice([2, 10**6, 7200 * 10**9])
        time = pd.Timestamp(chance.choice(CHANGES)).value + chance.randrange(-spread, spread)
    step = max(NS_PER_UNIT[unit], chance.choice([1, 1, 1000, 10**9]))
    return time // step * step


def draw(seed: int, local: Any) -> tuple[str, Any, Any]:
    """Returns a library, a zone and a Series, whose first time is not missing."""
    chance = random.Random(seed)
    library = chance.choice(['pandas', 'pandas', *['polars'] * HAS_POLARS, *['arrow'] * HAS_ARROW])
    zone = chance.choice(NAMED_ZONES + OTHER_ZONES * (library == 'pandas'))
    unit = chance.choice([*NS_PER_UNIT][library == 'polars' :] if HAS_UNITS else ['ns'])

    times = np.array([draw_nanoseconds(chance, unit) for _ in range(chance.choice([1, 3, 8]))], 'M8[ns]')
    if len(times) > 1 and chance.random() < 0.5:
        times[chance.randrange(1, len(times))] = np.datetime64('NaT', 'ns')
    shown = LOCAL_ZONE if zone is None else local if isinstance(zone, dateutil.tz.tzlocal) else zone
    series = pd.Series(times.astype(f'M8[{unit}]')).dt.tz_localize('UTC').dt.tz_convert(shown)
    return library, zone, series.dt.tz_localize(None) if zone is None else series


def list_cells(series: Any) -> list:
    """In pandas 1, iterating would give a wrong offset in a repeated hour."""
    return [series.iloc[index] for index in range(len(series))]


def list_values(series: Any) -> dict[str, list]:
    stamps = list_cells(series.dropna())
    naive = series.dropna().to_numpy() if series.dt.tz is None else np.zeros(0, 'M8[s]')
    datetimes = [each.to_pydatetime(warn=False) for each in stamps]
    return {'stamps': stamps, 'datetimes': datetimes, 'array': naive, 'scalars': list(naive)}


def make(seed: int) -> dict[str, Any]:
    library, _, series = draw(seed, dateutil.tz.tzlocal())
    frame = pd.DataFrame({'at': series})
    if library != 'pandas':
        frame = convert(frame, library)
    return {'frame': frame, 'lists': list_values(series)}


def convert(frame: Any, library: str) -> Any:
    arrow = importlib.import_module('pyarrow').Table.from_pandas(frame)
    if library == 'polars':
        return importlib.import_module('polars').from_arrow(arrow)
    return arrow.to_pandas(types_mapper=pd.ArrowDtype)


def describe(time: Any) -> Any:
    """Shows the wall time to the nanosecond, and the UTC offset."""
    return None if time is None or time is pd.NaT else pd.Timestamp(time).isoformat()


def check_equal(seed: int, name: str, found: Any, expected: Any) -> None:
    assert found == expected, f'Seed {seed}, {name}: {found} is not {expected}'


def compare(seed: int, frames: dict[str, Any], lists: dict[str, list]) -> None:
    _, zone, series = draw(seed, LOCAL_ZONE)
    for name, frame in frames.items():
        column = frame['at']
        expected = series[:1] if name == 'first' else series.dropna() if name == 'stamps' else series
        check_equal(seed, name, [*map(describe, list_cells(column))], [*map(describe, list_cells(expected))])
        check_equal(seed, name, column.values.dtype, expected.values.dtype)
        if zone in NAMED_ZONES:
            check_equal(seed, name, str(column.dtype), str(expected.dtype))

    for name, values in {**list_values(series), 'cells': list_cells(series)}.items():
        check_equal(seed, name, [*map(describe, lists[name])], [*map(describe, values)])
        assert all(each is None or isinstance(each, dt.datetime) for each in lists[name])
