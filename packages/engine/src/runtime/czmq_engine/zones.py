"""Finds names for time zones, which pandas accepts when a column returns."""

from __future__ import annotations

import os
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

LOCAL_ZONE = 'tzlocal()'  # the local zone of the engine that receives the column
ZONE_FOLDER = '/usr/share/zoneinfo'
MAX_KNOWN_ZONES = 64

# By id, because the zones of dateutil have no hash. Each entry keeps its zone, so that the id is not reused
known_zones: dict[int, tuple[Any, str]] = {}


def get_local_zone_name() -> str:
    if time.tzname == ('UTC', 'UTC'):
        return 'UTC'
    name = find_file_name(os.environ.get('TZ', '').lstrip(':') or '/etc/localtime')
    # A container that mounts its host's /etc/localtime has another zone in the file of UTC
    is_known = os.path.isfile(f'{ZONE_FOLDER}/{name}') and 'UTC' not in name
    return name if is_known else LOCAL_ZONE


def get_zone_name(zone: Any) -> str:
    """Remembers the results of `find_zone_name`, because a list of times asks for each of them."""
    known = known_zones.get(id(zone))
    if known is None:
        if len(known_zones) >= MAX_KNOWN_ZONES:
            known_zones.clear()
        known = known_zones[id(zone)] = zone, find_zone_name(zone)
    return known[1]


def find_zone_name(zone: Any) -> str:
    """Returns the name of a zone of zoneinfo, pytz, dateutil or datetime. An unknown zone becomes UTC."""
    name = getattr(zone, 'key', None) or getattr(zone, 'zone', None)
    if name:
        return name

    # dateutil shows its zones only as text, such as tzfile('/usr/share/zoneinfo/Asia/Tokyo')
    text = repr(zone)
    if text in (LOCAL_ZONE, "tzfile('/etc/localtime')"):
        return get_local_zone_name()
    name = find_file_name(text.split("'")[1]) if text.startswith("tzfile('") else ''
    if name:
        return f'dateutil/{name}'

    try:
        offset = zone.utcoffset(None)
    except Exception:  # a zone of the user's own class may need a time
        offset = None
    if not offset:
        return 'UTC'
    hours, minutes = divmod(abs(int(offset.total_seconds())) // 60, 60)
    return f'{"-" if offset.days < 0 else "+"}{hours:02}:{minutes:02}'


def find_file_name(path: str) -> str:
    """Returns the name of a zone's file, such as Asia/Tokyo, or '' if that file is not in a database of zones."""
    if os.path.isabs(path):
        path = (path if '/zoneinfo/' in path else os.path.realpath(path)).partition('/zoneinfo/')[2]
    return path.replace('posix/', '', 1)
