"""Checks the statements of docs/wire-format.md with examples/wire_client.py: wire_checks.py NAMESERVER."""

import itertools
import math
import sys
import unittest

import zmq
from wire_client import RemoteError, Session, Tagged, locate

NAMESERVER = sys.argv.pop()
NAME = 'com.foo.wire'
KEYS = zmq.curve_keypair()
TIMEOUT = 30


class WireFormat(unittest.TestCase):
    def setUp(self):
        self.session = locate(NAMESERVER, NAME, KEYS, TIMEOUT)

    def tearDown(self):
        self.session.close()

    def call(self, method, *args, **named):
        return self.session.call(NAME, method, *args, **named)

    def error_of(self, action, *args):
        with self.assertRaises(RemoteError) as caught:
            action(*args)
        return caught.exception

    def address(self):
        names = Session(NAMESERVER, KEYS, TIMEOUT)
        self.addCleanup(names.close)
        [record] = names.call('org.pycom.nameserver', 'lookup', '/com/foo/wire/1')
        return f'{record["address"][0]}#{record["key"] or ""}'

    def test_welcome(self):
        self.assertEqual(self.session.welcome['service'], '/com/foo/wire/1')
        self.assertEqual(self.session.welcome['meta'][NAME], {'idempotent': ['subtract'], 'session': False})
        with self.assertRaisesRegex(RemoteError, 'requires version 2.0'):
            Session(self.address(), KEYS, TIMEOUT, version='3.0')
        self.assertRaises(LookupError, locate, NAMESERVER, 'com.foo.absent', KEYS, TIMEOUT)

    def test_arguments_and_attributes(self):
        self.assertEqual([self.call('subtract', 5, 3), self.call('subtract', b=3, a=5)], [2, 2])
        self.assertIsNone(self.call('=label', 'é'))
        self.assertEqual(self.call('.label'), 'é')
        self.assertIn('subtract', self.call('introspect')['methods'])

    def test_values(self):
        values = [2**70, -math.inf, b'\0\xff', {'$': b'a'}, Tagged('date', 5), Tagged('map', [1, b'b'])]
        values += [Tagged('set', [1]), Tagged('regexp', ['a+', 'i']), Tagged('url', 'http://a/')]
        values += [Tagged('error', {'name': 'Error', 'message': 'a'})]
        self.assertEqual(self.call('echo', values), values)
        classes = 'BigInt Number Buffer Object Date Map Set RegExp URL Error'
        self.assertEqual(self.call('classes', values), classes.split())
        self.assertEqual(repr(self.call('echo', [math.nan, -0.0])), '[nan, -0.0]')
        self.assertEqual(self.call('sealed', [b'a', 1]), [b'a', 1])

    def test_errors(self):
        error = self.error_of(self.call, 'fail')
        self.assertEqual((error.code, str(error), error.header['type']), (1, 'no order 7', 'RangeError'))
        self.assertEqual(error.header['fields'], {'status': 404})
        self.assertEqual(self.error_of(self.call, 'absent').code, 2)
        self.assertEqual(self.error_of(self.session.call, 'com.foo.absent', 'echo').code, 4)
        self.assertEqual(self.error_of(self.call, 'echo', Tagged('unknown', 1)).code, 4)
        self.session.send('BYE', {})
        self.assertEqual(self.error_of(self.call, 'echo', 1).code, 6)

    def test_extensions(self):
        extensions = {'trace': 'a', 'org.pycom.auth': 'b', 'annotations': {'c': 1}}
        header = {'interface': NAME, 'method': 'context', 'args': [], 'extensions': extensions}
        self.assertEqual(self.session.request('CALL', header), ['a', 'b', {'c': 1}])

    def test_one_way_call_and_batch(self):
        self.session.send('CAST', {'interface': NAME, 'method': '=label', 'args': ['cast']})
        calls = [{'method': method, 'args': []} for method in ('.label', 'fail', '.label')]
        first, second = self.session.request('BATCH', {'interface': NAME, 'calls': calls})
        self.assertEqual((first, second['failure']['error']), ({'value': 'cast'}, 'no order 7'))
        self.assertEqual(
            len(self.session.request('BATCH', {'interface': NAME, 'calls': calls, 'stop': False})), 3
        )

    def test_large_frames_and_flow_control(self):
        # The daemon's maxUnread is smaller than one reply
        values = ['é' * 700_000, bytes(range(256)) * 14_000, b'small', b'x' * 1_100_000]
        for value in (values, values[1:]):
            self.assertTrue(self.call('echo', value) == value)

    def test_references(self):
        order = self.call('order')
        self.assertEqual(self.session.call(order, 'total'), 42)
        self.assertEqual(self.call('totalOf', Tagged('ref', {'yours': order.v['object']})), 42)
        self.session.send('DROP', {'refs': [[order.v['object'], 1]]})
        self.assertEqual(self.error_of(self.session.call, order, 'total').code, 10)
        self.assertEqual(self.session.call(self.call('doubler'), '', 4), 8)

    def test_streams(self):
        items = self.session.items(self.call('count', 1500))
        self.assertEqual(list(itertools.islice(items, 1500)), list(range(1500)))
        self.assertEqual(str(self.error_of(next, items)), 'no more')
        self.assertEqual([len(each) for each in self.session.items(self.call('chunks'))], [600_000] * 4)

    def test_resumed_session(self):
        number = self.call('next')
        address, earlier = self.address(), self.session
        earlier.socket.close()
        self.session = Session(address, KEYS, TIMEOUT, session_id=earlier.welcome['session_id'])
        self.assertTrue(self.session.welcome['resumed'])
        again = {'id': earlier.last_id, 'again': True, 'interface': NAME, 'method': 'next', 'args': []}
        self.assertEqual(self.session.request('CALL', again), number)
        self.assertEqual(self.call('next'), number + 1)


unittest.main()
