"""The Python engine of @czmq/engine. It runs the tasks that a Node.js program sends.

It needs only the standard library, so it runs in any virtual environment, and on machines that have only
Python and sshd, to which its files are sent over ssh. To keep startup fast, rarely needed modules are
imported where they are used, and `typing` is imported only for type checkers.
"""

from .tasks import task

__all__ = ['task']
