"""Keeps the engine's own thread from causing the warning of Python 3.12 about fork() in a process with threads.

The warning is about locks that another thread may hold. The thread that reads the control pipe holds none that a child
needs. If tasks have started threads, or run in threads, the warning is right, and stays.
"""

from __future__ import annotations

import os
import sys
import threading
import warnings

# The main thread, and the one that reads the control pipe
OWN_THREADS = 2
MESSAGE = r'This process \(pid=%d\) is multi-threaded, use of fork'


def watch_forks() -> None:
    if sys.version_info < (3, 12):
        return
    message = MESSAGE % os.getpid()

    def update_filter() -> None:
        # Adding it again moves it before the filters that tasks have added since
        warnings.filterwarnings('ignore', message, DeprecationWarning)
        if count_threads() > OWN_THREADS:
            del warnings.filters[0]

    # Some versions warn before the second hook. Others warn after it, when OpenBLAS has stopped its threads
    os.register_at_fork(before=update_filter, after_in_parent=update_filter)


def count_threads() -> int:
    try:
        return len(os.listdir('/proc/self/task'))
    except OSError:
        return threading.active_count()
