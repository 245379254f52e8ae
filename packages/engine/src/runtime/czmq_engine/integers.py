"""Converts integers of any length to and from decimal strings.

Python's own conversions take quadratic time, and refuse long integers.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from decimal import Decimal

MAX_DIRECT_DIGITS = 600  # below the lowest conversion limit that Python can be configured with


def parse_integer(text: str) -> int:
    if len(text) <= MAX_DIRECT_DIGITS:
        return int(text)
    if text[0] == '-':
        return -parse_integer(text[1:])
    half = len(text) // 2
    return parse_integer(text[:-half]) * 10**half + parse_integer(text[-half:])


def format_integer(value: int) -> str:
    if value.bit_length() <= 3 * MAX_DIRECT_DIGITS:
        return str(value)
    import decimal

    with decimal.localcontext(decimal.Context(prec=decimal.MAX_PREC, Emax=decimal.MAX_EMAX)):
        return ('-' if value < 0 else '') + str(to_decimal(abs(value)))


def to_decimal(value: int) -> Decimal:
    from decimal import Decimal

    half = value.bit_length() // 2
    if half <= MAX_DIRECT_DIGITS:
        return Decimal(value)
    return to_decimal(value >> half) * Decimal(2) ** half + to_decimal(value & ((1 << half) - 1))
