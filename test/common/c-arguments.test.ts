import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import * as czmq from '../../src/index.ts'
import { declarationOf } from '../../src/raw/binding/bind.ts'
import { compositionOf } from '../../src/raw/compat/index.ts'

const { zchunk, zctx, zframe, zloop, zmq, zmsg, zsocket, zstr } = czmq

type Callable = (...args: unknown[]) => unknown

const data = Buffer.from('12345678')
/**
 * A placeholder for the leading arguments. It is never used, because the additional arguments are checked
 * first.
 */
const _ = {}
const SIZED_ARGS = [_, data, 4]
const FORMAT_ARGS = [_, 'inproc://%s', 'name']

/** Calls written as in C, or with an argument that no version of C takes. */
const REJECTED_CALLS: Record<string, unknown[]> = {
  ...each(
    'zarmour.encode zbeacon.publish zbeacon.subscribe zframe.reset zmsg.addmem zmsg.pushmem',
    SIZED_ARGS,
  ),
  ...each('zchunk.append zchunk.extend zchunk.set', SIZED_ARGS),
  ...each('zframe.new zchunk.new', [_, 4]),
  'zcertstore.setLoader': [_, _, null, 'state'],
  'zconfig.execute': [_, _, 'arg'],
  'zmonitor.new': [_, _, zmq.EVENT_ALL],
  'zmq.setsockopt': [_, ...SIZED_ARGS],
  'zproxy.new': [_, _, _],
  'zsocket.sendmem': [...SIZED_ARGS, 0],
  'zmsg.new': ['frame'],
  'zsock.new': [zmq.PULL, 'inproc://name'],
  'zstr.recv': [_, 1000],
  ...each('zsock.bind zsock.unbind zsock.connect zsock.disconnect', FORMAT_ARGS),
  ...each('zsocket.bind zsocket.unbind zsocket.connect zsocket.disconnect', FORMAT_ARGS),
  ...each('zconfig.setComment zconfig.setValue', FORMAT_ARGS),
  // These take a format in CZMQ 2
  ...each('zstr.send zstr.sendm zmsg.addstr zmsg.pushstr zcert.save zcert.savePublic', FORMAT_ARGS),
  ...each('zcert.load zcertstore.new', ['%s', 'name']),
  ...each('zsys.debug zsys.error zsys.info zsys.notice zsys.warning', ['%d', 0]),
  ...each('zauth.configureCurve zauth.configurePlain zcert.setMeta', [_, ...FORMAT_ARGS]),
  ...each('zsock.recv zsock.brecv', [_, 's', [null]]),
  ...each('zmq.version zsys.version', [[0], [0], [0]]),
  'zmq.curveKeypair': [data, data],
  'zmq.curvePublic': [data, 'secret'],
  'zmq.getsockopt': [_, zmq.LINGER, data, [4]],
  'zmq.z85Decode': [data, 'HelloWorld'],
  'zmq.z85Encode': [data, data, 8],
  'zstr.recvx': [_, [null], null],
}

/** Functions that use all arguments of C, although some are optional or variadic. */
const FUNCTIONS_USING_ALL_ARGS = [
  ...['zbeacon.new', 'zchunk.slurp', 'zconfig.get', 'zconfig.new', 'zframe.print', 'zframe.send', 'zmq.poll'],
  ...['zpoller.new', 'zsock.bsend', 'zsock.send', 'zstr.sendx'],
]

function each(names: string, args: unknown[]): Record<string, unknown[]> {
  return Object.fromEntries(names.split(' ').map((name) => [name, args]))
}

function functionsOfNamespaces(): Map<string, Callable> {
  const namespaces = Object.entries(czmq).filter(([name]) => name.startsWith('z'))
  const members = namespaces.flatMap(([space, all]) =>
    Object.entries(all).map(([name, value]): [string, Callable] => [`${space}.${name}`, value]),
  )
  return new Map(members.filter(([, value]) => typeof value === 'function'))
}

/** The number of parameters of the C function, of which `...` is one; 0 if C has no such function. */
function parametersInC(name: string): number {
  const symbol = name.replace('.', '_').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
  const { prototype = '()' } = compositionOf(symbol) ?? declarationOf(symbol) ?? {}
  return prototype.endsWith('()') ? 0 : prototype.split(', ').length
}

function call(callable: unknown, ...args: unknown[]): unknown {
  return Reflect.apply(callable as Callable, undefined, args)
}

describe('extra C-style arguments to namespace functions', () => {
  const functions = functionsOfNamespaces()

  it('are never silently ignored', () => {
    const shorter = [...functions].filter(([name, { length }]) => length < parametersInC(name))
    assert.ok(shorter.length > 50)
    const ignoring = shorter
      .map(([name]) => name)
      .filter((name) => !(name in REJECTED_CALLS || FUNCTIONS_USING_ALL_ARGS.includes(name)))
    assert.deepEqual(ignoring, [])
  })

  it('are refused with a message that shows the correct call', () => {
    for (const [name, args] of Object.entries(REJECTED_CALLS)) {
      const expected = { code: 'ERR_INVALID_ARG_VALUE', message: new RegExp(`Use .*${name}\\(`) }
      assert.throws(() => call(functions.get(name), ...args), expected, name)
    }
    assert.throws(() => call(zchunk.new, null, 100), /Buffer\.alloc\(size\) in place of null/)
  })

  it('are accepted if they do not change the result', () => {
    using frame = call(zframe.new, data, data.length) as czmq.Zframe
    assert.deepEqual(zframe.data(frame), data)
    using message = zmsg.new()
    call(zmsg.addmem, message, data, 8n)
    call(zmsg.addstr, message, '100%')
    call(zmsg.addstr, message, 'no format', null)
    assert.deepEqual(zmsg.frames(message).map(zframe.strdup), ['12345678', '100%', 'no format'])
  })

  it('are not confused with the index and array that map and forEach pass', () => {
    const frames = [data, data, data].map(zframe.new)
    assert.deepEqual(frames.map(zframe.size), [8, 8, 8])
    frames.forEach(zframe.destroy)
    assert.deepEqual([data].map(zmq.z85Encode).map(zmq.z85Decode), [data])
    using message = zmsg.new()
    new Set(['1%', '2%']).forEach(zmsg.addstr.bind(null, message))
    assert.equal(zmsg.size(message), 2)
  })

  it('are not confused with the options of a stream', async () => {
    const frames = await Readable.from([data]).map(zframe.new).toArray()
    assert.deepEqual(frames.map(zframe.size), [8])
    frames.forEach(zframe.destroy)
  })

  it('include the index of Array.from, which needs an arrow function unless it has no items', () => {
    assert.throws(() => Array.from([data], zframe.new), /would be ignored\. Use zframe\.new\(data\)/)
    const frames = Array.from([data, data], (each) => zframe.new(each))
    assert.deepEqual(frames.map(zframe.size), [8, 8])
    frames.forEach(zframe.destroy)
    assert.equal(Array.from({ length: 2 }, zmq.curveKeypair).length, 2)
  })

  it('do not keep a function of a text from being the listener of an emitter', () => {
    using message = zmsg.new()
    const calls = [
      ['93% full', { disk: 1 }],
      ['a%20document', true],
      ['failed', new Error('cause')],
    ]
    for (const args of calls) call(zmsg.addstr, message, ...args)
    assert.deepEqual(
      zmsg.frames(message).map(zframe.strdup),
      calls.map(([text]) => text),
    )
  })

  describe('are honoured:', () => {
    let context: czmq.Zctx
    let sender: czmq.Zsocket
    let receiver: czmq.Zsocket
    beforeEach(() => {
      context = zctx.new()
      receiver = zsocket.new(context, zmq.PULL)
      sender = zsocket.new(context, zmq.PUSH)
      zsocket.bind(receiver, 'inproc://line')
      zsocket.connect(sender, 'inproc://line')
    })
    afterEach(() => zctx.destroy(context))

    it('zsocket.sendmem accepts a size and flags', () => {
      call(zsocket.sendmem, sender, Buffer.from('a'), 1, zframe.MORE)
      call(zsocket.sendmem, sender, Buffer.from('b'), 1, 0)
      assert.deepEqual(zstr.recvx(receiver), ['a', 'b'])
    })

    it('zmq.poll accepts an item count before the timeout', () => {
      zstr.send(sender, 'a')
      const items = [receiver, receiver].map((socket) => zmq.pollitem({ socket }))
      assert.equal(zmq.poll(items, 1, -1), 1)
      assert.deepEqual([items[0]?.revents, items[1]?.revents], [zmq.POLLIN, 0])
      assert.throws(() => zmq.poll(items, 3, 0), { code: 'ERR_OUT_OF_RANGE' })
    })

    it('zloop passes the arg parameter to its handlers', () => {
      using loop = zloop.new()
      const seen = new Set<string>()
      const note = (_loop: unknown, _source: unknown, arg: string) => seen.add(arg).size < 4
      zstr.send(sender, 'a')
      zloop.setTicketDelay(loop, 1)
      zloop.timer(loop, 0, 1, note, 'timer')
      zloop.ticket(loop, note, 'ticket')
      zloop.reader(loop, receiver, note, 'reader')
      zloop.poller(loop, zmq.pollitem({ socket: receiver }), note, 'poller')
      zloop.start(loop)
      assert.deepEqual([...seen].sort(), ['poller', 'reader', 'ticket', 'timer'])
    })
  })
})

describe('the namespaces follow CZMQ:', () => {
  it('every destroy function accepts null', () => {
    using context = zctx.new()
    const destroyers = [...functionsOfNamespaces()].filter(([name]) => name.endsWith('.destroy'))
    assert.ok(destroyers.length > 15)
    for (const [, destroy] of destroyers)
      assert.equal(destroy(...[context, null].slice(-destroy.length)), undefined)
  })

  it('zsocket exports the range of dynamic ports', () => {
    assert.deepEqual([zsocket.DYNFROM, zsocket.DYNTO], [0xc000, 0xffff])
  })
})
