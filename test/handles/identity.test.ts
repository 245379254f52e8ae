import assert from 'node:assert/strict'
import { inspect } from 'node:util'
import {
  C,
  readBytes,
  types,
  zcert,
  zchunk,
  zconfig,
  zctx,
  zframe,
  zmq,
  zmsg,
  zsock,
  zsocket,
  zstr,
} from '../../src/index.ts'

function messageOf(...strings: string[]): zmsg.Zmsg {
  const message = zmsg.new()
  for (const each of strings) zmsg.addstr(message, each)
  return message
}

describe('a handle in a deep comparison', () => {
  const makers = {
    zframe: () => zframe.from('200 OK'),
    zmsg: () => messageOf('200 OK'),
    zcert: () => zcert.new(),
    zctx: () => zctx.new(),
    'types.Frame': () => new types.Frame('200 OK'),
    'types.Message': () => new types.Message(['200 OK']),
  }
  for (const [name, make] of Object.entries(makers)) {
    it(`equals only itself: ${name}`, () => {
      using first = make()
      using second = make()
      assert.notDeepEqual(first, second)
      assert.deepEqual([first], [first])
    })
  }

  it('has no property with a name', () => {
    using frame = zframe.from('a')
    assert.equal(JSON.stringify(frame), '{}')
  })
})

describe('a handle in a template literal', () => {
  it('is the content of a frame', () => {
    using frame = zframe.from('Grüße')
    assert.equal(`${frame}`, 'Grüße')
  })

  it('throws for a frame that was taken', () => {
    using message = zmsg.new()
    const frame = zframe.from('a')
    zmsg.append(message, frame)
    assert.throws(() => `${frame}`, { code: 'ERR_CZMQ_TAKEN' })
  })

  it('is what console.log shows for other classes', () => {
    using message = messageOf('a', 'b')
    using context = zctx.new()
    assert.equal(`${message}`, "zmsg ['a', 'b']")
    assert.match(`${context}`, /^zctx \{ 0x[\da-f]+ \}$/)
  })
})

describe('a handle in console.log', () => {
  it('shows the content of frames and messages', () => {
    using message = messageOf('', 'MDPC01', 'echo')
    zmsg.pushmem(message, Buffer.of(0, 0x80, 0x41))
    assert.equal(inspect(message), "zmsg [<008041>, '', 'MDPC01', 'echo']")
    assert.equal(inspect(zmsg.last(message)), "zframe 'echo'")
  })

  it('escapes control characters', () => {
    using frame = zframe.from('a\n\u001b[2J')
    assert.equal(inspect(frame), String.raw`zframe 'a\n\x1B[2J'`)
  })

  it('shortens long frames and messages', () => {
    using frame = zframe.from('a'.repeat(1000))
    assert.equal(inspect(frame), `zframe '${'a'.repeat(70)}'... (1000 bytes)`)
    using message = messageOf(...'a'.repeat(103))
    assert.equal(inspect(message), `zmsg [${"'a', ".repeat(100)}... 3 more]`)
  })

  it('leaves the cursor of a message where it is', () => {
    const readAll = (message: zmsg.Zmsg, between: () => void): string[] =>
      Array.from({ length: 9 }, () => {
        between()
        return String(zmsg.next(message))
      })
    for (const strings of [[], ['a'], ['a', 'b', 'c']]) {
      using plain = messageOf(...strings)
      using logged = messageOf(...strings)
      assert.deepEqual(
        readAll(logged, () => inspect(logged)),
        readAll(plain, () => undefined),
      )
    }
  })

  it('shows the state of a frame that was destroyed', () => {
    const frame = zframe.from('a')
    frame.destroy()
    assert.equal(inspect(frame), 'zframe { destroyed }')
  })

  it('shows no content of the objects that can hold a certificate', () => {
    using certificate = zcert.new()
    const text = `curve\n    secret-key = "${zcert.secretTxt(certificate)}"\n`
    using config = zconfig.strLoad(text)
    using chunk = zchunk.new(Buffer.from(text))
    for (const each of [certificate, config, chunk])
      assert.match(`${inspect(each, { showHidden: true })} ${each}`, /^(z\w+ \{ 0x[\da-f]+ \}) \1$/)
  })
})

describe('a handle in an error message', () => {
  it('is named by its class', () => {
    using certificate = zcert.new()
    const wrong = certificate as never
    assert.throws(() => zsocket.new(wrong, zmq.PUSH), {
      message: 'The "context" argument must be a zctx. Received a zcert',
    })
    assert.throws(() => zstr.send(wrong, 'a'), { message: /Received a zcert$/ })
    assert.throws(() => zframe.new(wrong), { message: /Received a zcert$/ })
  })

  it('is passed to C as its pointer, which the error advises', () => {
    using frame = zframe.from('abc')
    const expected = {
      code: 'ERR_INVALID_ARG_TYPE',
      message: /pass the handle's \.pointer\. Received a zframe$/,
    }
    assert.throws(() => C.zframe_size(frame as never), expected)
    assert.throws(() => C.zframe_destroy([frame as never]), expected)
    assert.throws(() => readBytes(frame as never, 1), expected)
    assert.equal(C.zframe_size(frame.pointer as never), 3)
  })

  it('is resolved for a poll item of C, which the error advises', () => {
    using socket = zsock.newPull()
    const item = { socket: socket as never, fd: 0, events: zmq.POLLIN, revents: 0 }
    assert.throws(() => C.zmq_poll([item], 1, 0), { message: /zsock\.resolve\(handle\)/ })
    assert.equal(C.zmq_poll([{ ...item, socket: zsock.resolve(socket) }], 1, 0), 0)
  })
})
