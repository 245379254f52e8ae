"""Keeps what a Date cannot hold, so that a time returns unchanged. See message/time-marks.ts and time-rests.ts."""

from __future__ import annotations

import sys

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
OWN_OFFSET = -(2**31)  # the offset of a Date that the program has made or changed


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
        form = get_zone_name(value.tzinfo)
        if hasattr(value, 'nanosecond'):  # the unit tells a Timestamp from a datetime
            form += f'|{getattr(value, "unit", DEFAULT_UNIT)}'

    nanoseconds = value.microsecond % 1000 * 1000 + getattr(value, 'nanosecond', 0)
    return tag_time(ms, form, ((wall - ms) * NS_PER_MS + nanoseconds) / 1e9)


def encode_time_array(values: Any, np: Any) -> list:
    """Returns a flat list for an array of datetime64, with None for NaT."""
    times, offsets = to_local_milliseconds(values, np)
    rests = (offsets * NS_PER_MS + find_fractions(values.reshape(-1), np)) / 1e9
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


def find_fractions(values: Any, np: Any) -> Any:
    """Returns the nanoseconds below a millisecond for an array of datetime64."""
    unit = get_unit(values, np)
    size = NS_PER_UNIT[unit]
    if size >= NS_PER_MS:
        return np.zeros(len(values), '<u4')
    counts, per_ms = values.astype(f'datetime64[{unit}]', copy=False).view('i8'), NS_PER_MS // size
    # numpy divides several times as fast as it finds a remainder
    fractions = (counts - counts // per_ms * per_ms).astype('<u4') * size
    fractions[np.isnat(values)] = 0
    return fractions


def format_column_mark(zone: str, values: Any, offsets: Any, np: Any) -> str:
    """Takes an array of datetime64, and its UTC offsets in milliseconds."""
    import zlib
    from base64 import b64encode

    nanoseconds = find_fractions(values, np)
    microseconds = nanoseconds // 1000
    fractions = microseconds.astype('<u2') if (microseconds * 1000 == nanoseconds).all() else nanoseconds

    offsets_text = b64encode(zlib.compress(offsets.astype('<i4'), 1)).decode() if offsets.any() else ''
    fractions_text = b64encode(fractions).decode() if fractions.any() else ''
    rests = f'{offsets_text},{fractions_text}' if offsets_text or fractions_text else ''
    return f'{zone}|{get_unit(values, np)};{rests}'


def restore_time(ms: int, form: str, rest: float) -> datetime:
    """Gives a time from pandas its named zone, because pandas refuses to combine different offsets."""
    value = restore_with_offset(ms, form, rest)
    zone, _, unit = form.partition('|')
    if zone in ('', 'UTC') or not unit:
        return value
    # The columns of polars have a unit, too
    pd = None if 'polars' in sys.modules and 'pandas' not in sys.modules else import_optional('pandas')
    if not pd:
        return value

    try:
        stamp = pd.Timestamp(value).tz_convert(zone)
        if hasattr(stamp, 'as_unit'):
            stamp = stamp.as_unit(unit, round_ok=False)
    except (KeyError, OverflowError, ValueError):  # this engine lacks the zone, or the time is out of range
        return value
    # The zone may have other rules here, as the local zone of another machine does
    return stamp if stamp.utcoffset() == value.utcoffset() else value


def restore_with_offset(ms: int, form: str, rest: float) -> datetime:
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
    form, rests = mark.split(';')
    zone, unit = form.split('|')
    offsets, _, fractions = rests.partition(',')
    missing = np.isnan(data)
    ms = np.where(missing, 0, data).astype('i8')
    if offsets and not zone:
        ms += parse_offsets(offsets, ms, np)

    nanoseconds = parse_fractions(fractions, len(ms), np)
    unit = choose_unit(unit, ms, nanoseconds)
    size = NS_PER_UNIT[unit]
    counts = ms // 1000 if unit == 's' else ms * (NS_PER_MS // size) + nanoseconds // size
    times = counts.view(f'datetime64[{unit}]')
    times[missing] = np.datetime64('NaT', unit)
    index = pd.DatetimeIndex(times)
    return (index.tz_localize('UTC').tz_convert(zone) if zone else index).array


def parse_offsets(text: str, ms: Any, np: Any) -> Any:
    """Returns the offsets of a naive column, in which the program's own Dates become local times."""
    import zlib
    from base64 import b64decode

    offsets = np.frombuffer(zlib.decompress(b64decode(text)), '<i4').copy()
    own = offsets == OWN_OFFSET
    offsets[own] = find_local_offsets(ms[own], np)
    return offsets


def parse_fractions(text: str, length: int, np: Any) -> Any:
    """Returns nanoseconds. The size of the text shows whether it has microseconds."""
    from base64 import b64decode

    if not text:
        return np.zeros(1, 'i4')
    data = b64decode(text)
    if len(data) == 4 * length:
        return np.frombuffer(data, '<i4')
    return np.frombuffer(data, '<u2').astype('i4') * 1000


def choose_unit(unit: str, ms: Any, nanoseconds: Any) -> str:
    """Returns the column's unit, or another if the program's own Dates do not fit it."""
    # Before pandas 2, a Timestamp does not report its unit
    if (nanoseconds // 1000 * 1000 != nanoseconds).any():
        unit = 'ns'
    if unit == 's' and (ms % 1000).any():
        return 'ms'
    if unit != 'ns':
        return unit
    fits = ms.max(initial=0) <= MAX_MS_IN_NS and (ms + (nanoseconds > 0)).min(initial=0) >= -MAX_MS_IN_NS
    return 'ns' if fits else 'us'
