"""Seeded random frames, and what each should be after its way to JavaScript and back."""

import random

import numpy as np
import pandas as pd

FLOATS = [0.5, 1.0, -0.0, 2.0**60, None]
TIMES = ['2024-05-01 12:00:00.250', '1969-12-31 23:59:59.000', None]
VALUES = {
    **dict.fromkeys(['float64', 'float32', 'Float64', 'Float32'], FLOATS),
    'float16': [0.5, 1.0, None],
    'int8': [0, -128, 127],
    'uint32': [0, 2**32 - 1],
    'int64': [0, -7, 2**63 - 1, -(2**63)],
    'uint64': [0, 7, 2**64 - 1],
    'Int16': [0, -7, None],
    'Int64': [0, -7, 2**60 + 1, None],
    'UInt64': [0, 2**64 - 1, None],
    'bool': [True, False],
    'boolean': [True, False, None],
    'string': ['', 'é', None],
    'object': ['a', 1, 0.5, True, None],
    'text': ['a', '1', None],
    'time': TIMES,
    'category': [3, 5, None],
}


def column(kind, values):
    """Returns the column that is sent, and the one that is expected back."""
    if kind == 'time':
        times = np.array([each or 'NaT' for each in values], 'datetime64[ms]')
        return (pd.Series(pd.to_datetime(times, utc=True)),) * 2
    if kind == 'category':
        return pd.Series(pd.Categorical(values, [3, 5])), pd.Series(values, dtype='Int64')
    if kind in ('Int64', 'UInt64'):
        numbers = np.array([each or 0 for each in values], kind.lower())
        missing = np.array([each is None for each in values], bool)
        return (pd.Series(pd.arrays.IntegerArray(numbers, missing)),) * 2
    return (pd.Series(values, dtype=pd.Series(['']).dtype if kind == 'text' else kind),) * 2


def pair(seed):
    chance = random.Random(seed)
    length = chance.choice([0, 1, 2, 5])
    sent, expected = {}, {}
    for kind, values in VALUES.items():
        # Often a single value, so that all are missing, whole or small
        some = chance.sample(values, chance.choice([1, 1, len(values)]))
        sent[kind], expected[kind] = column(kind, chance.choices(some, k=length))
    sent, expected = pd.DataFrame(sent), pd.DataFrame(expected)
    label = chance.choice([None, 'Int16', 'text', 'time', 'boolean'])
    if label is None:
        return sent, expected
    expected.insert(0, 'label', expected[label])
    return sent.assign(label=sent[label]).set_index('label'), expected


def make(seed):
    return pair(seed)[0]


def compare(seed, travelled):
    expected = pair(seed)[1].reset_index(drop=True)
    pd.testing.assert_frame_equal(travelled, expected, check_exact=True, obj=f'The frame of seed {seed}')
