"""The pandas functions that the engines run."""

from __future__ import annotations

import io

import pandas as pd


def summarise(rows: bytes, header: bytes, group: str, value: str) -> pd.DataFrame:
    """Returns the count, sum and maximum of each group in a part of the file."""
    table = pd.read_csv(io.BytesIO(header + rows), usecols=[group, value], dtype={group: str, value: float})
    return table.groupby(group, dropna=False)[value].agg(['count', 'sum', 'max'])


def combine(parts: list[pd.DataFrame], group: str) -> pd.DataFrame:
    """Merges the summaries of all parts, with the largest sum first."""
    total = pd.concat(parts).groupby(group, dropna=False).agg({'count': 'sum', 'sum': 'sum', 'max': 'max'})
    return total.assign(mean=total['sum'] / total['count']).sort_values('sum', ascending=False).round(2)
