import assert from 'node:assert/strict'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  assign,
  batch,
  batchSettled,
  call,
  current,
  expose,
  introspect,
  invoke,
  oneway,
  ping,
  type Remote,
  type RemoteError,
  registerType,
  release,
  unregisterType,
  uriOf,
} from '../../src/index.ts'
import { float, kwargs, PyroClient, type PyroClientOptions, tuple } from '../../src/pyro.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'
import { collectItems, createNestedList, type Lab } from './lab.ts'
import { describeWithPyro, SERIALIZERS, sharedPython } from './python.ts'

describeWithPyro('a PyroClient that calls Pyro5', () => {
  const { also, daemon, context } = useFixtures()
  const python = sharedPython()
  const warnings = recordDeliveryWarnings()
  const client = (options: PyroClientOptions = {}): PyroClient =>
    also(new PyroClient({ timeout: 60_000, connectTimeout: 60_000, ...options }))
  const waitForEvent = (name: string): Promise<void> => python().expect(`events['${name}'].wait(60)`, 'True')
  let uri = ''
  before(async () => {
    uri = await python().run('serve()')
  })

  it('rejects the next call with SessionExpired after the daemon disconnects, then starts a new session', async () => {
    const lab = client().proxy<Lab>(uri)
    const hangUp = async (): Promise<void> => {
      await lab.run('notes.append(api.current_context.client.sock)')
      const { length } = process.getActiveResourcesInfo().filter((each) => each === 'TCPSocketWrap')
      await python().run('notes.pop().shutdown(2)')
      await until(
        () => process.getActiveResourcesInfo().filter((each) => each === 'TCPSocketWrap').length < length,
      )
    }
    assert.equal(await lab.count(), 1)
    await hangUp()
    const [first, second] = [lab.count(), lab.count()]
    await assert.rejects(first, { name: 'SessionExpired' })
    assert.equal(await second, 1)
    await hangUp()
    release(lab)
    assert.equal(await lab.count(), 1)
  })

  it('sends annotations and the trace with each read of a stream, and receives annotations with each item', async () => {
    await python().run(`def parts():
    context = api.current_context
    for part in (b'one', b'two'):
        context.response_annotations = {'PART': part}
        yield [bytes(context.annotations[each]).decode() for each in ('USER', 'TRCP', 'BAGG')] + [str(context.correlation_id)]`)
    const trace = { traceparent: `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01`, baggage: 'a=1' }
    const correlationId = '6f1c2c5e-0b0a-4c57-9d3c-0d5a4c1b2e3f'
    const parts: string[] = []
    const annotated = ({ PART }: Record<string, unknown>): void => void parts.push(String(PART))
    const lab = call(client().proxy<Lab>(uri), {
      annotations: { USER: 'ada' },
      correlationId,
      trace,
      annotated,
    })
    const items = await collectItems((await lab.run('parts()')) as AsyncIterable<unknown>)
    assert.deepEqual(items, Array(2).fill(['ada', trace.traceparent, 'a=1', correlationId]))
    assert.deepEqual(parts.slice(0, 2), ['one', 'two'])
  })

  it('decodes NumPy floats and strings, and rejects a Python repr that cannot be parsed', async () => {
    const lab = client().proxy<Lab>(uri)
    await python().run("def shown(text): return type('Shown', (float,), {'__repr__': lambda _: text})()")
    const texts = ['np.float64(1.5)', 'np.float64(-inf)', 'np.float64(1e-07)', "np.str_('a)')"]
    const values = await lab.run('[shown(each) for each in value]', texts)
    assert.deepEqual(values, [1.5, Number.NEGATIVE_INFINITY, 1e-7, 'a)'])
    await assert.rejects(lab.run("shown('Metres(3)')"), /serpent has written 'Metres'.*json or msgpack/)
  })

  it('can call a remote method named introspect, and keeps the message of an exception without arguments', async () => {
    await python().run(`@api.expose
class Odd:
    def introspect(self): return 'mine'
    def fail(self): raise type('Gone', (Exception,), {'__str__': lambda _: 'HTTP Error 410'})()`)
    const odd = client().proxy<{ introspect(): string; fail(): void }>(await python().run('serve(Odd)'))
    assert.equal(await invoke(odd, 'introspect'), 'mine')
    await assert.rejects(odd.fail(), { message: 'HTTP Error 410' })
    const forwarder = await daemon()
    forwarder.provide('com.foo.odd', odd)
    for (const each of [odd, context().connect(forwarder.address, 'com.foo.odd')])
      assert.deepEqual(Object.keys((await introspect(each)).methods).sort(), ['fail', 'introspect'])
  })

  it('explains that callbacks are refused if the daemon uses the marshal serializer', async () => {
    await python().run("api.config.SERIALIZER = 'marshal'")
    try {
      const called = client()
        .proxy<Lab>(uri)
        .run('value.call()', () => 1)
      await assert.rejects(called, /callback was refused: The serializer marshal is not supported/)
    } finally {
      await python().run("api.config.SERIALIZER = 'serpent'")
    }
  })

  for (const serializer of SERIALIZERS)
    describe(`with ${serializer}`, () => {
      let lab: Remote<Lab>
      beforeEach(async () => {
        lab = client({ serializer }).proxy<Lab>(uri)
        await python().run('events.clear(); notes.clear(); api.config.COMPRESSION = False')
      })

      it('supports keyword arguments, attributes and one-way calls', async () => {
        assert.deepEqual(
          await Promise.all([lab.add(1), lab.add(1, kwargs({ b: 2 })), lab.count()]),
          [11, 3, 1],
        )
        assert.equal(await invoke(lab, 'add', { b: 1, a: 4 }), 5)
        await assign(lab, 'power', 7)
        assert.equal(await lab.power, 7)
        assert.equal(await lab.note('noted'), undefined)
        oneway(lab).run("events['cast'].set()")
        await waitForEvent('noted')
        await waitForEvent('cast')
        assert((await ping(lab)) >= 0)
        const { methods, attributes } = await introspect(lab)
        assert.deepEqual([methods.note?.oneway, methods.add?.oneway, attributes], [true, false, ['power']])
        assert.equal(uriOf(lab), uri)
      })

      it('sends batches of calls', async () => {
        assert.deepEqual(await batch(lab, (each) => [each.add(1, 2), each.add(1, kwargs({ b: 5 }))]), [3, 6])
        await assert.rejects(
          batch(lab, (each) => [each.run('1/0'), each.count()]),
          { type: 'ZeroDivisionError' },
        )
        await assert.rejects(
          batch(lab, (each) => [each.count(), each.ad()]),
          { name: 'MethodNotFound' },
        )
        const settled = await batchSettled(lab, (each) => [
          each.run('1/0'),
          each.count(),
          each.ad(),
          each.run('x'),
          each.count(),
        ])
        assert.deepEqual(
          settled.map((each) =>
            each.status === 'fulfilled' ? each.value : (each.reason as RemoteError).type,
          ),
          ['ZeroDivisionError', 1, 'MethodNotFound', 'NameError', 2],
        )
        await batch(oneway(lab), (each) => [each.count(), each.count()])
        assert.equal(await lab.count(), 5)
      })

      it('round-trips values, including with compression', async () => {
        const numbers = [0, -0, -33, 2 ** 40, 0.1, 1e21, 2 ** 53, Number.NaN, -1 / 0, 2n ** 63n, -(2n ** 70n)]
        const texts = ['', '\ufeff\'"\\\n\0\x7f\u2028é😀'.repeat(50)]
        const values = [
          null,
          true,
          numbers,
          texts,
          { a: [{}] },
          new Map([['__proto__', 1]]),
          createNestedList(100),
        ]
        await python().run('api.config.COMPRESSION = True')
        for (const each of values) assert.deepEqual(await lab.echo(each), each)
        const shown = await lab.show(
          float(3),
          3,
          undefined,
          new Date(0),
          new Float32Array([1]),
          new URL('a:b'),
        )
        assert.equal(shown, "(3.0, 3, None, '1970-01-01T00:00:00.000+00:00', [1.0], 'a:b')")
        assert.deepEqual(
          await lab.run("[decimal.Decimal('1.10'), datetime.date(2020, 2, 29), Point(1, 2)]"),
          ['1.10', '2020-02-29', { __class__: '__main__.Point', x: 1, y: 2 }],
        )
        assert.deepEqual(await lab.run("collections.OrderedDict(b=1, a=2), api.URI('PYRO:a@[::1]:1')"), [
          { b: 1, a: 2 },
          'PYRO:a@[::1]:1',
        ])
        const refused = [
          createNestedList(101),
          Symbol('s'),
          /a/,
          { __class__: 'Pyro5.client.Proxy' },
          [kwargs({})],
          10n ** 4300n,
          JSON.rawJSON('1'),
        ]
        for (const each of refused) await assert.rejects(lab.echo(each), TypeError)
      })

      it('handles types that only some serializers support', async () => {
        const bytes = Buffer.from(Array.from({ length: 256 }, (_, index) => index))
        const shown = await lab.show(tuple(1), new Set([[2]]))
        assert.equal(shown, serializer === 'serpent' ? '((1,), {(2,)})' : '([1], [[2]])')
        if (serializer === 'serpent')
          assert.deepEqual(await lab.echo(new Map([[[1], 2]])), new Map([[[1], 2]]))
        else await assert.rejects(lab.echo(new Map([[1, 2]])), /keys that are not strings/)
        if (serializer === 'json') assert.deepEqual(await lab.run('{1: 2}'), { 1: 2 })
        if (serializer === 'json') return assert.rejects(lab.echo(bytes), /cannot send bytes/)
        assert.deepEqual(await lab.run('type(value).__name__, value', bytes), ['bytes', bytes])
        assert.deepEqual(await lab.run('{1: 2}'), new Map([[1, 2]]))
        assert.deepEqual(await lab.run('complex(1, -0.0)'), { __class__: 'complex', real: 1, imag: -0 })
        const time = await lab.run('datetime.datetime.fromtimestamp(1e9)')
        assert.deepEqual(new Date(time as string), new Date(1e12))
      })

      it('converts Python exceptions to errors with type, message, data, fields and traceback', async () => {
        const error = (await lab
          .run("e = ValueError('bad', 2); e.unit = 'mm'; raise e")
          .catch((each: unknown) => each)) as RemoteError
        assert.deepEqual(
          [error.type, error.message, error.data, error.fields],
          ['ValueError', 'bad, 2', ['bad', 2], { unit: 'mm' }],
        )
        assert.match(error.remoteStack ?? '', /^Traceback.*peer\.py/s)
        await assert.rejects(lab.ad(), { name: 'MethodNotFound', message: /did you mean 'add'/ })
        await assert.rejects(lab.run("raise errors.SecurityError('no')"), { name: 'AccessDenied' })
        await assert.rejects(lab.echo({ __class__: 'no.Such' }), { type: 'Pyro5.errors.SerializeError' })
        await assert.rejects(lab.run("raise errors.TimeoutError('inner')"), { name: 'ConnectionLost' })
        assert.equal(await lab.add(1), 11)
      })

      it('reports an OSError as Python prints it', async () => {
        const messages = {
          "raise OSError(2, 'no')": '[Errno 2] no',
          "raise OSError(2, 'no', 'a: b')": "[Errno 2] no: 'a: b'",
          "raise OSError('no number')": 'no number',
          "raise ValueError(2, 'no') from OSError(2, 'no')": '2, no',
        }
        for (const [code, message] of Object.entries(messages))
          await assert.rejects(lab.run(code), { message })
        await assert.rejects(
          batch(lab, (each) => [each.run("raise OSError(2, 'no')")]),
          { type: 'FileNotFoundError', message: '[Errno 2] no', data: [2, 'no'] },
        )
      })

      it('reads streams, and closes them when the reader stops early', async () => {
        assert.deepEqual(await collectItems(lab.items(3)), [0, 1, 2])
        for await (const each of lab.items(1000)) if (each === 1) break
        await waitForEvent('items 1000')
        const failing = (await lab.run('(1 // n for n in (1, 0))')) as AsyncIterable<number>
        await assert.rejects(collectItems(failing), { type: 'ZeroDivisionError' })
      })

      it('receives proxies, and passes proxies and callbacks', async () => {
        const other = (await lab.run('served(Lab())')) as Remote<Lab>
        assert.equal(await other.add(2), 12)
        assert.equal(await lab.run('value.count()', other), 1)
        assert.equal(await lab.run('value.call(20)', (n: number) => n + 1), 21)
        const own = expose({
          minus: (a: number, b: number) => a - b,
          fail: () => assert.fail(new RangeError('too far')),
          *tags() {
            yield typeof current().correlationId
          },
        })
        assert.deepEqual(await lab.run('value.minus(5, b=2), list(value.tags())', own), [3, ['string']])
        await assert.rejects(lab.run('value.fail()', own), { type: 'ValueError', message: 'too far' })
        assert.equal(await lab.echo(own), own)
      })
    })

  it('sends annotations and a correlation id', async () => {
    const correlationId = '01234567-89ab-cdef-0123-456789abcdef'
    let annotations: unknown
    const lab = call(client().proxy<Lab>(uri), {
      correlationId,
      annotations: { USER: 'ada', long_name: 'x', NUMB: 1 },
      annotated: (each) => {
        annotations = each
      },
    })
    const code =
      "c = api.current_context; c.response_annotations['BACK'] = b'1'; str(c.correlation_id), dict(c.annotations)"
    assert.deepEqual(await lab.run(code), [correlationId, { USER: Buffer.from('ada') }])
    assert.deepEqual(annotations, { BACK: Buffer.from('1') })
  })

  it('keeps a callback that Python no longer holds', async () => {
    const lab = client().proxy<Lab>(uri)
    const callbackUri = await lab.run('str(value._pyroUri)', () => 7)
    release(lab)
    collectGarbage()
    assert.equal(await lab.run('proxy(value).call()', callbackUri), 7)
  })

  it('converts registered types', async () => {
    class Point {
      x = 1
    }
    const decode = ({ x }: { x: number }): Point => Object.assign(new Point(), { x })
    registerType({ name: '__main__.Point', class: Point, encode: ({ x }) => ({ x }), decode })
    also({ close: () => unregisterType('__main__.Point') })
    await python().run("api.register_dict_to_class('__main__.Point', lambda _, d: Point(d['x'] + 1, 0))")
    assert.deepEqual(await client().proxy<Lab>(uri).echo(new Point()), decode({ x: 2 }))
  })

  it('uses one session per proxy, which ends on release, timeout or cancellation', async () => {
    const pyro = client()
    const [lab, other] = [pyro.proxy<Lab>(uri), pyro.proxy<Lab>(uri)]
    assert.deepEqual([await lab.count(), await call(lab, {}).count(), await other.count()], [1, 2, 1])
    release(lab)
    assert.equal(await lab.count(), 1)
    await assert.rejects(call(lab, { timeout: 20 }).wait('late'), { name: 'Timeout' })
    assert.equal(await lab.count(), 1)
    const controller = new AbortController()
    const cancelled = call(lab, { signal: controller.signal }).wait('cancel')
    await waitForEvent('cancel begun')
    await assert.rejects(call(lab, { timeout: 5 }).count(), { name: 'Timeout' })
    const next = lab.count()
    controller.abort()
    await assert.rejects(cancelled, { name: 'Cancelled' })
    assert.equal(await next, 1)
  })

  it('keeps the session if a call times out in the queue', async () => {
    const lab = client().proxy<Lab>(uri)
    assert.equal(await lab.count(), 1)
    const running = lab.wait('queued')
    await waitForEvent('queued begun')
    await assert.rejects(call(lab, { timeout: 5 }).count(), { name: 'Timeout' })
    await python().run("events['queued'].set()")
    await running
    assert.equal(await lab.count(), 2)
  })

  it('closes the connection on release() only after earlier calls have finished', async () => {
    const lab = client().proxy<Lab>(uri)
    const before = [lab.count(), lab.count()]
    release(lab)
    assert.deepEqual(await Promise.all([...before, lab.count()]), [1, 2, 1])
  })

  it('ends the connection of a proxy that is garbage-collected', async () => {
    const pyro = client()
    await pyro
      .proxy<Lab>(uri)
      .run('api.current_context.track_resource(notes.append(Resource()) or notes[-1])')
    await until(async () => {
      collectGarbage()
      return (await python().run("events['resource closed'].wait(0.05)")) === 'True'
    })
  })

  it('lets a result be garbage-collected while later calls on the proxy are still running', async () => {
    const lab = client().proxy<Lab>(uri)
    await python().run('events.clear()')
    const result = lab.echo([1]).then((value) => new WeakRef(value as object))
    const waiting = lab.wait('collected')
    const weak = await result
    await waitForEvent('collected begun')
    collectGarbage()
    const isKept = weak.deref() !== undefined
    await python().run("events['collected'].set()")
    await waiting
    assert.equal(isKept, false)
  })

  it('sends queued one-way calls on close(), and rejects all other pending calls', async () => {
    const pyro = client()
    const [lab, busy] = [pyro.proxy<Lab>(uri), pyro.proxy<Lab>(uri)]
    await ping(lab)
    const failed = [
      assert.rejects(busy.wait('closed'), { name: 'ConnectionLost' }),
      assert.rejects(busy.count(), { name: 'ServiceNotAvailable' }),
    ]
    await waitForEvent('closed begun')
    for (const each of ['first', 'last']) oneway(lab).note(each)
    await Promise.all([pyro.close(), ...failed])
    await waitForEvent('last')
    await assert.rejects(lab.count(), { name: 'ServiceNotAvailable' })
    assert.throws(() => pyro.proxy(uri), { name: 'ConfigurationError' })
  })

  it('warns about a one-way call that cannot be sent', async () => {
    oneway(client().proxy<Lab>(uri)).ad()
    await until(() => warnings.length > 0)
    assert.match(String(warnings[0]), /^A one-way call may not have arrived: "MethodNotFound/)
  })

  it('rejects with ServiceNotFound for an unknown object, and with TooLarge for a reply above maxMessageSize', async () => {
    await assert.rejects(client().proxy<Lab>(uri.replace('obj_', 'no')).count(), { name: 'ServiceNotFound' })
    const lab = client({ maxMessageSize: 5000 }).proxy<Lab>(uri)
    for (const compression of ['True', 'False']) {
      await python().run(`api.config.COMPRESSION = ${compression}`)
      await assert.rejects(lab.run("'x' * 200_000"), { name: 'TooLarge' })
      assert.equal(await lab.add(1), 11)
    }
  })

  it('registers and looks up names in a Pyro nameserver', async () => {
    const nameserver = await python().run('nameserver()')
    const pyro = client({ nameserver })
    const names = pyro.nameserver()
    await names.register('lab.one', uri, true, ['fast', 'red'])
    assert.deepEqual([await names.lookup('lab.one'), await names.list('lab')], [uri, { 'lab.one': uri }])
    for (const each of ['PYRONAME:lab.one', 'PYROMETA:red,fast', `pyroname:lab.one@${nameserver}`])
      assert.equal(await pyro.proxy<Lab>(each).add(1), 11)
    for (const each of ['PYRONAME:lab.two', 'PYROMETA:red,slow'])
      await assert.rejects(pyro.proxy<Lab>(each).add(1), { name: 'ServiceNotFound' })
    const lab = pyro.proxy<Lab>('PYRONAME:lab.one')
    await lab.count()
    await names.remove('lab.one')
    release(lab)
    await assert.rejects(lab.count(), { name: 'ServiceNotFound' })
  })

  it('returns proxies that can be passed to daemon.provide() or returned from a remote method', async () => {
    const python = client().proxy<Lab>(uri)
    const front = await daemon()
    front.provide('com.lab', python)
    front.provide('com.finder', { find: () => python })
    const com = context()
    const lab = com.connect<Lab>(front.address, 'com.lab')
    assert.deepEqual(
      [await lab.add(1), await invoke(lab, 'add', { a: 1, b: 1 }), await lab.power],
      [11, 2, 1],
    )
    assert.deepEqual(await collectItems(lab.items(2)), [0, 1])
    assert.equal(await lab.run('value.call(2)', (n: number) => n * 2), 4)
    await assert.rejects(lab.run('1/0'), { type: 'ZeroDivisionError' })
    assert.deepEqual((await introspect(lab)).attributes, ['power'])
    assert.equal(await com.connect<{ find(): Lab }>(front.address, 'com.finder').find().add(2), 12)
  })
})
