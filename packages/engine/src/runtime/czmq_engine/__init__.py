"""An engine of @czmq/engine in Python: it runs the tasks that a program in Node.js sends.

It needs only the standard library, so it runs in every virtual environment, and on machines that have nothing
but Python and sshd: its files are sent there over ssh. What few tasks need is imported where it is used, so an
engine starts faster; for the same reason `typing` is imported only for type checkers.
"""

from .tasks import task

__all__ = ['task']
