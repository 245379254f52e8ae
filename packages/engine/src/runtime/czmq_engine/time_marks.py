"""Keeps what a Date cannot hold, so that a time returns unchanged. See message/time-marks.ts for the format."""

from __future__ import annotations

from .state import import_optional
from .times import (
    OUT_OF_RANGE_MESSAGE,
    find_local_offsets,
    get_local_shift,
    to_local_milliseconds,
)
from .zones import get_zone_name

TYPE_CHECKING = False
if TYPE_CHECKING:
    from datetime import datetime
    from typing import Any

NS_PER_MS = 1_000_000
NS_PER_UNIT = {'s': 1000 * NS_PER_MS, 'ms': NS_PER_MS, 'us': 1000, 'ns': 1}
DEFAULT_UNIT = 'us'
MAX_MS_IN_NS = 2**63 // NS_PER_MS  # the unit ns covers the years 1677 to 2262


def encode_time(value: datetime) -> dict:
    """Uses integers, because `timestamp()` is an inexact float."""
    from datetime import datetime, timedelta

    # Convert to a plain datetime, because a pandas Timestamp follows different rules
    since = datetime.combine(value.date(), value.time()) - datetime(1970, 1, 1)
    millisecond, offset = timedelta(milliseconds=1), value.utcoffset()
    wall = since // millisecond
    if offset is None:
        ms = wall + get_local_shift(wall, value.fold)
        form = format_form('', getattr(value, 'unit', DEFAULT_UNIT), value.fold)
    else:
        ms = (since - offset) // millisecond
        form = format_form(get_zone_name(value.tzinfo), getattr(value, 'unit', DEFAULT_UNIT))

    nanoseconds = value.microsecond % 1000 * 1000 + getattr(value, 'nanosecond', 0)
    return tag_time(ms, form, ((wall - ms) * NS_PER_MS + nanoseconds) / 1e9)


def encode_time_array(values: Any, np: Any) -> list:
    """Returns a flat list for an array of datetime64, with None for NaT."""
    times, rests = split_naive_times(values, np)
    form = format_form('', get_unit(values, np))
    pairs = zip(times.tolist(), rests.tolist())
    return [tag_time(int(ms), form, rest) if ms == ms else None for ms, rest in pairs]


def tag_time(ms: int, form: str, rest: float) -> dict:
    return {'$': ['date', ms, form, int(rest) if rest.is_integer() else rest]}


def format_form(zone: str, unit: str, fold: int = 0) -> str:
    if fold:
        return f'{zone}|{unit}|fold'
    return zone if unit == DEFAULT_UNIT else f'{zone}|{unit}'


def get_unit(values: Any, np: Any) -> str:
    """Returns the unit of pandas that is closest to that of an array of datetime64."""
    unit = np.datetime_data(values.dtype)[0]
    return unit if unit in NS_PER_UNIT else 'ns' if unit in ('ps', 'fs', 'as') else 's'


def split_naive_times(values: Any, np: Any) -> tuple[Any, Any]:
    """Returns the milliseconds and the rests of an array of datetime64, each with one dimension."""
    times, offsets = to_local_milliseconds(values, np)
    return times, find_rests(values.reshape(-1), offsets, np)


def find_rests(values: Any, offsets: Any, np: Any) -> Any:
    """Returns the rests for an array of datetime64 and its UTC offsets, which are in milliseconds."""
    unit = get_unit(values, np)
    size = NS_PER_UNIT[unit]
    rests = offsets * float(NS_PER_MS)
    if size < NS_PER_MS:
        rests += values.astype(f'datetime64[{unit}]', copy=False).view('i8') % (NS_PER_MS // size) * size
    rests[np.isnat(values)] = 0
    return rests / 1e9


def format_column_mark(zone: str, values: Any, rests: Any, np: Any) -> str:
    import zlib
    from base64 import b64encode

    deflated = b64encode(zlib.compress(rests.astype('<f8', copy=False), 1)).decode() if rests.any() else ''
    return f'{zone}|{get_unit(values, np)};{deflated}'


def restore_time(ms: int, form: str, rest: float) -> datetime:
    """Gives an aware time a fixed offset. With a ZoneInfo, Python would subtract wall times, unlike pandas."""
    from datetime import datetime, timedelta, timezone

    offset, nanoseconds = divmod(round(rest * 1e9), NS_PER_MS)
    zone = timezone(timedelta(milliseconds=offset)) if form.partition('|')[0] else None
    pd = import_optional('pandas') if nanoseconds % 1000 else None
    if pd:
        return pd.Timestamp((ms if zone else ms + offset) * NS_PER_MS + nanoseconds, tz=zone)

    try:
        value = datetime(1970, 1, 1, tzinfo=zone) + timedelta(0, 0, nanoseconds // 1000, ms + offset)
    except OverflowError:
        raise ValueError(OUT_OF_RANGE_MESSAGE) from None
    return value.replace(fold=1) if form.endswith('|fold') else value


def restore_column(data: Any, mark: str, pd: Any, np: Any) -> Any:
    form, deflated = mark.split(';')
    zone, unit = form.split('|')
    missing = np.isnan(data)
    ms = np.where(missing, 0, data).astype('i8')
    nanoseconds = np.zeros(1, 'i8')

    if deflated:
        rests = inflate_rests(deflated, np)
        # In a naive column, the program's own Dates become local times
        own = np.isnan(rests)
        rests[own] = 0 if zone else find_local_offsets(ms[own], np) / 1000
        offsets, nanoseconds = divmod(np.rint(rests * 1e9).astype('i8'), NS_PER_MS)
        ms += 0 if zone else offsets

    unit = choose_unit(unit, ms, nanoseconds)
    size = NS_PER_UNIT[unit]
    counts = ms // 1000 if unit == 's' else ms * (NS_PER_MS // size) + nanoseconds // size
    times = counts.view(f'datetime64[{unit}]')
    times[missing] = np.datetime64('NaT', unit)
    index = pd.DatetimeIndex(times)
    return (index.tz_localize('UTC').tz_convert(zone) if zone else index).array


def inflate_rests(deflated: str, np: Any) -> Any:
    import zlib
    from base64 import b64decode

    return np.frombuffer(zlib.decompress(b64decode(deflated)), '<f8').copy()


def choose_unit(unit: str, ms: Any, nanoseconds: Any) -> str:
    """Returns the column's unit, or another if the program's own Dates do not fit it."""
    if (nanoseconds % 1000).any():  # before pandas 2, a Timestamp does not report its unit
        unit = 'ns'
    if unit == 's' and (ms % 1000).any():
        return 'ms'
    if unit != 'ns':
        return unit
    fits = ms.max(initial=0) <= MAX_MS_IN_NS and (ms + (nanoseconds > 0)).min(initial=0) >= -MAX_MS_IN_NS
    return 'ns' if fits else 'us'
