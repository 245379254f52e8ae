"""A worker of python.long.test.ts. Usage: worker.py ADDRESS [SERVER_KEY]"""

import datetime
import multiprocessing
import os
import signal
import sys

import zmq
from czmq_tasks import serve

INVALID = {
    'nan': float('nan'),
    'date': datetime.date(2000, 1, 1),
    'keys': {1: 2},
    'reserved': {'$bytes': 0},
    'long': 2**60 + 1,
}


class QuotaError(Exception):
    def __init__(self, size):
        super().__init__('over quota')
        self.account = 2**60 + 1
        self.body = 'x' * size


def handle(task):
    if 'invalid' in task:
        return [b'dropped', INVALID[task['invalid']]]
    if 'raise' in task:
        try:
            os.stat('/absent/file')
        except OSError as error:
            raise QuotaError(task['raise']) from error
    if 'leave' in task:
        os.kill(os.getpid(), signal.SIGTERM)
        return bytes(task['leave'])
    if 'fork' in task:
        child = multiprocessing.get_context('fork').Process(target=signal.raise_signal, args=[signal.SIGTERM])
        child.start()
        child.join()
        return child.exitcode
    return task


socket = zmq.Context().socket(zmq.DEALER)
if len(sys.argv) > 2:
    socket.curve_serverkey = sys.argv[2].encode()
    socket.curve_publickey, socket.curve_secretkey = zmq.curve_keypair()
socket.connect(sys.argv[1])
serve(socket, handle, name='python')
