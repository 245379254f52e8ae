"""Suppresses Python 3.12's warning about fork() in a multi-threaded process if only the engine's threads run.

The warning concerns locks that another thread may hold. The thread that reads the control pipe holds no lock
that a child needs. If tasks start threads or run in threads, the warning is justified, and is kept.
"""

from __future__ import annotations

import os
import sys
import threading
import warnings

# The main thread, and the one that reads the control pipe
ENGINE_THREAD_COUNT = 2
WARNING_PATTERN = r'This process \(pid=%d\) is multi-threaded, use of fork'


def watch_forks() -> None:
    if sys.version_info < (3, 12):
        return
    message = WARNING_PATTERN % os.getpid()

    def update_filter() -> None:
        # Adding the filter again moves it ahead of any filters that tasks have added
        warnings.filterwarnings('ignore', message, DeprecationWarning)
        if count_threads() > ENGINE_THREAD_COUNT:
            del warnings.filters[0]

    # Update the filter at both points, because Python versions warn either before or after `after_in_parent`.
    # By the later point, OpenBLAS has stopped its threads
    os.register_at_fork(before=update_filter, after_in_parent=update_filter)


def count_threads() -> int:
    try:
        return len(os.listdir('/proc/self/task'))
    except OSError:
        return threading.active_count()
