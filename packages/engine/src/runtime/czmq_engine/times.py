"""Times as milliseconds since 1970. A time without a zone is local time, as it is for `datetime.now()`."""

from __future__ import annotations

import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from datetime import datetime
    from typing import Any

QUARTER = 900_000  # ms. Clocks change only at multiples of a quarter of an hour


def milliseconds_of(value: datetime) -> int:
    """Computes in integers, because `timestamp()` is a float."""
    from datetime import datetime, timedelta, timezone

    # A Timestamp of pandas has other rules
    plain = datetime.combine(value.date(), value.timetz()).replace(fold=value.fold)
    offset = value.utcoffset()
    if offset is None:
        return round(plain.replace(microsecond=0).timestamp()) * 1000 + plain.microsecond // 1000
    since = plain.replace(tzinfo=timezone.utc) - datetime(1970, 1, 1, tzinfo=timezone.utc)
    return (since - offset) // timedelta(milliseconds=1)


def utc_milliseconds(values: Any, np: Any) -> Any:
    """Returns floats for an array of datetime64 in UTC, with NaN for NaT."""
    result = values.astype('datetime64[ms]').astype('i8').astype('f8')
    result[np.isnat(values)] = np.nan
    return result


def local_milliseconds(values: Any, np: Any) -> Any:
    """The same for times without a zone."""
    from datetime import datetime, timedelta

    result = utc_milliseconds(values, np)
    if time.tzname == ('UTC', 'UTC'):
        return result
    known = ~np.isnan(result)
    quarters, places = np.unique(result[known] // QUARTER * QUARTER, return_inverse=True)
    start = datetime(1970, 1, 1)
    shifts = [milliseconds_of(start + timedelta(milliseconds=each)) - each for each in quarters.tolist()]
    result[known] += np.array(shifts, 'f8')[places]
    return result
