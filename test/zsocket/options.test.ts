import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { C, CzmqError, zsock, zsocket } from '../../src/index.ts'
import * as zmq from '../../src/raw/generated/constants.ts'
import { samples } from '../../src/raw/io/socket-option-samples.ts'
import { type OptionName, type SocketOption, socketOptions } from '../../src/raw/io/socket-options.ts'
import * as zsockOptions from '../../src/zsock/options.ts'
import * as zsocketOptions from '../../src/zsocket/options.ts'
import { skipWithout } from '../helpers/skip.ts'
import { SOCKET_TYPE_NAMES } from '../helpers/socket-types.ts'
import { findAccessor, optionNamespaces, setterName, toCamelCase } from './option-spaces.ts'

const names = Object.keys(socketOptions) as OptionName[]
const option = (name: OptionName): SocketOption => socketOptions[name]
const INT_MAX = 2 ** 31 - 1
const CODES = ['ERR_INVALID_ARG_TYPE', 'ERR_INVALID_ARG_VALUE', 'ERR_OUT_OF_RANGE']

/** Returns the sample value for an option, in the form that the namespace takes. */
function sample(name: OptionName): unknown {
  const value = samples[name][1]
  return option(name).type === 'frame' ? Buffer.from(String(value)) : value
}

/** Returns the value that the getter must return for the sample. */
function expected(name: OptionName): unknown {
  return option(name).type === 'uint64' ? BigInt(samples[name][1] ?? 0) : samples[name][1]
}

function unlessMissing(name: OptionName, error: unknown): void {
  if (!(option(name).optional && error instanceof CzmqError && error.code === 'ENOTSUP')) throw error
}

describe('the index modules of zsocket and zsock', () => {
  it('export every option function', () => {
    for (const [space, options] of [[zsocket, zsocketOptions] as const, [zsock, zsockOptions] as const]) {
      for (const [name, value] of Object.entries(options)) assert.equal(Reflect.get(space, name), value, name)
    }
  })
})

for (const space of optionNamespaces) {
  const withSocket = space.withSocket
  const get = (name: OptionName, socket: unknown) => findAccessor(space, toCamelCase(name))(socket)
  const set = (name: OptionName, socket: unknown, value: unknown) =>
    findAccessor(space, setterName(name))(socket, value)

  describe(`the option API of ${space.name}`, () => {
    it('has a getter for each readable option and a setter for each writable one, and no others', () => {
      for (const name of names) {
        assert.equal(toCamelCase(name) in space.functions, option(name).access.includes('r'), name)
        assert.equal(setterName(name) in space.functions, option(name).access.includes('w'), `set ${name}`)
      }
    })

    for (const name of names) {
      const { access, number, unreadable } = option(name)
      if (number === null || access === 'r') continue
      it(`sets ${name}${access === 'rw' ? ' and reads it back' : ''}`, () => {
        withSocket(samples[name][0], (socket) => {
          try {
            assert.equal(set(name, socket, sample(name)), undefined)
          } catch (error) {
            unlessMissing(name, error)
            return
          }
          if (access === 'rw' && !unreadable) assert.equal(get(name, socket), expected(name))
        })
      })
    }

    for (const name of names.filter((each) => option(each).type === 'flag' && option(each).access === 'rw')) {
      it(`takes ${name} as true and false, and reads it as 1 and 0`, function () {
        if (name.startsWith('gssapi') && C.zmq_has('gssapi') !== 1) skipWithout(this, 'GSSAPI in libzmq')
        withSocket(samples[name][0], (socket) => {
          for (const [value, found] of [
            [true, 1] as const,
            [false, 0] as const,
            [1, 1] as const,
            [0, 0] as const,
          ]) {
            set(name, socket, value)
            assert.equal(get(name, socket), found)
          }
        })
      })
    }

    for (const name of names.filter((each) => option(each).type === 'int' && option(each).access !== 'r')) {
      const { special, min, max = INT_MAX, optional, successor } = option(name)
      if (min === undefined || successor) continue
      it(`takes ${name} ${special === undefined ? '' : `of ${special} or `}from ${min} to ${max} and nothing else`, function () {
        if (name === 'priority' && C.zmq_has('draft') === 1 && process.getuid?.()) skipWithout(this, 'root')
        withSocket(samples[name][0], (socket) => {
          for (const value of [special ?? min, min, max]) {
            try {
              set(name, socket, value)
            } catch (error) {
              unlessMissing(name, error)
            }
          }
          for (const value of [min - 1, max + 1, 0.5, Number.NaN, Number.POSITIVE_INFINITY]) {
            assert.throws(() => set(name, socket, value), { name: 'RangeError', code: 'ERR_OUT_OF_RANGE' })
          }
          if (!optional && name !== 'heartbeat_ttl') assert.equal(get(name, socket), max)
        })
      })
    }

    for (const name of names.filter((each) => ['text', 'bytes'].includes(option(each).type))) {
      const { min, max, access } = option(name)
      if (access === 'r' || max === undefined || min === undefined) continue
      it(`takes ${name} of ${min} to ${max} bytes and no other size`, () => {
        withSocket(samples[name][0], (socket) => {
          const sizes = [max + 1, ...(min > 0 ? [min - 1] : [])]
          for (const size of sizes) {
            assert.throws(() => set(name, socket, 'x'.repeat(size)), { code: 'ERR_INVALID_ARG_VALUE' })
          }
          if (name === 'tcp_accept_filter' || name === 'metadata' || option(name).optional) return
          for (const size of [min, max]) {
            set(name, socket, 'x'.repeat(size))
            if (access === 'rw') assert.equal(get(name, socket), 'x'.repeat(size))
          }
        })
      })
    }

    for (const name of names.filter((each) => option(each).sockets)) {
      it(`sets ${name} for ${option(name).sockets?.join(', ')} only`, () => {
        for (const type of SOCKET_TYPE_NAMES) {
          const attempt = () =>
            withSocket(zmqType(type), (socket) => {
              if (type === 'XPUB' && name.endsWith('subscribe')) set('xpub_manual', socket, true)
              set(name, socket, sample(name))
            })
          if (option(name).sockets?.includes(type)) attempt()
          else assert.throws(attempt, { name: 'CzmqError', code: 'ERR_CZMQ_SOCKET_TYPE' }, type)
        }
      })
    }

    it('mentions xpub_manual in the error when subscribe fails on an XPUB', () => {
      withSocket(zmq.XPUB, (socket) => {
        for (const name of ['subscribe', 'unsubscribe'] as const)
          assert.throws(() => set(name, socket, 'a'), { code: 'EINVAL', message: /xpub_manual/ })
      })
    })

    it('throws ENOTSUP and names the successor of an option that libzmq 4 has removed', () => {
      withSocket(zmq.SUB, (socket) => {
        for (const name of ['swap', 'recovery_ivl_msec', 'mcast_loop'] as const) {
          const successor = new RegExp(option(name).successor ?? '-')
          assert.throws(() => get(name, socket), { code: 'ENOTSUP', message: successor })
          assert.throws(() => set(name, socket, 1), { code: 'ENOTSUP', message: successor })
        }
      })
    })

    it('throws ENOTSUP for options that the loaded libzmq was built without', () => {
      withSocket(zmq.DEALER, (socket) => {
        const has = C.zmq_has('vmci') === 1
        const attempt = () => set('vmci_buffer_size', socket, 65_536n)
        if (has) attempt()
        else
          assert.throws(attempt, { code: 'ENOTSUP', message: /vmci_buffer_size/, syscall: 'zmq_setsockopt' })
      })
    })

    it('throws ENOTSUP for getters that libzmq does not implement', () => {
      withSocket(zmq.SUB, (socket) => {
        assert.throws(() => get('tcp_accept_filter', socket), { code: 'ENOTSUP' })
        assert.throws(() => get('metadata', socket), { code: 'ENOTSUP' })
      })
    })

    it('sets both high-water marks with setHwm; hwm returns sndhwm', () => {
      withSocket(zmq.DEALER, (socket) => {
        set('hwm', socket, 7)
        set('rcvhwm', socket, 8)
        assert.deepEqual([get('sndhwm', socket), get('rcvhwm', socket), get('hwm', socket)], [7, 8, 7])
      })
    })

    it('takes affinity as a number or a bigint of 64 bits', () => {
      withSocket(zmq.SUB, (socket) => {
        for (const value of [0n, 2n ** 64n - 1n, 5n]) {
          set('affinity', socket, value)
          assert.equal(get('affinity', socket), value)
        }
        set('affinity', socket, 3)
        assert.equal(get('affinity', socket), 3n)
        for (const value of [-1n, 2n ** 64n, -1, 0.5, 2 ** 53]) {
          assert.throws(() => set('affinity', socket, value), { code: 'ERR_OUT_OF_RANGE' })
        }
      })
    })

    it('takes maxmsgsize beyond 32 bits', () => {
      withSocket(zmq.SUB, (socket) => {
        for (const value of [-1, 0, 2 ** 40, Number.MAX_SAFE_INTEGER]) {
          set('maxmsgsize', socket, value)
          assert.equal(get('maxmsgsize', socket), value)
        }
        for (const value of [-2, 2 ** 53, 0.5]) {
          assert.throws(() => set('maxmsgsize', socket, value), { code: 'ERR_OUT_OF_RANGE' })
        }
        assert.throws(() => set('maxmsgsize', socket, 1n), { code: 'ERR_INVALID_ARG_TYPE' })
      })
    })

    it('accepts a binary identity, but reads it back only if it is text', () => {
      withSocket(zmq.DEALER, (socket) => {
        assert.equal(get('identity', socket), '')
        set('identity', socket, Buffer.from('größe'))
        assert.equal(get('identity', socket), 'größe')
        for (const binary of [Buffer.from([1, 0, 2]), Buffer.from('a\0'), Buffer.from([0xff])]) {
          set('identity', socket, binary)
          assert.throws(() => get('identity', socket), {
            name: 'CzmqError',
            code: 'EILSEQ',
            frames: [binary],
          })
        }
      })
    })

    it('takes keys as Z85, or as 32 bytes', () => {
      withSocket(zmq.DEALER, (socket) => {
        for (const name of ['curve_publickey', 'curve_secretkey', 'curve_serverkey'] as const) {
          findAccessor(space, `${setterName(name)}Bin`)(socket, Buffer.alloc(32))
          assert.equal(get(name, socket), '0'.repeat(40))
          set(name, socket, '%nSc0'.repeat(8))
          assert.equal(get(name, socket), '%nSc0'.repeat(8))
        }
      })
    })

    it('refuses keys of another size or alphabet', () => {
      withSocket(zmq.DEALER, (socket) => {
        for (const name of ['curve_publickey', 'curve_secretkey', 'curve_serverkey'] as const) {
          for (const key of ['', '0'.repeat(39), '0'.repeat(41), '~'.repeat(40), '_'.repeat(40)]) {
            assert.throws(() => set(name, socket, key), { code: 'ERR_INVALID_ARG_VALUE' })
          }
          assert.throws(() => set(name, socket, '#'.repeat(40)), { code: 'EINVAL' })
          const bin = findAccessor(space, `${setterName(name)}Bin`)
          for (const size of [0, 31, 33, 40]) {
            assert.throws(() => bin(socket, Buffer.alloc(size)), { code: 'ERR_INVALID_ARG_VALUE' })
          }
          assert.throws(() => bin(socket, '0'.repeat(32)), { code: 'ERR_INVALID_ARG_TYPE' })
        }
      })
    })

    it('refuses a connect routing id that is in use or reserved by libzmq', () => {
      withSocket(zmq.ROUTER, (socket) => {
        const bin = findAccessor(space, 'setConnectRidBin')
        set('connect_rid', socket, 'peer')
        bin(socket, Buffer.from([1, 0, 2]))
        assert.throws(() => set('connect_rid', socket, 'peer'), { name: 'CzmqError', code: 'EADDRINUSE' })
        assert.throws(() => bin(socket, Buffer.from('peer')), { code: 'EADDRINUSE' })
        assert.throws(() => set('connect_rid', socket, '\0a'), { code: 'ERR_INVALID_ARG_VALUE' })
        assert.throws(() => set('connect_rid', socket, ''), { code: 'ERR_INVALID_ARG_VALUE' })
        assert.throws(() => bin(socket, 'text'), { code: 'ERR_INVALID_ARG_TYPE' })
      })
    })

    it('does not treat % as a format, and refuses NUL', () => {
      withSocket(zmq.SUB, (socket) => {
        for (const name of ['plain_username', 'plain_password', 'zap_domain', 'socks_proxy'] as const) {
          set(name, socket, '%s%n')
          assert.equal(get(name, socket), '%s%n')
          assert.throws(() => set(name, socket, 'a\0b'), { code: 'ERR_INVALID_ARG_VALUE' })
        }
      })
    })

    it('refuses an invalid address filter', () => {
      withSocket(zmq.SUB, (socket) => {
        set('tcp_accept_filter', socket, '10.0.0.0/8')
        assert.throws(() => set('tcp_accept_filter', socket, '%s%n'), { code: 'EINVAL' })
      })
    })

    it('does not bind a descriptor that is not a listening socket', () => {
      withSocket(zmq.PUSH, (socket) => {
        for (const [fd, code] of [[0x7fffffff, 'EBADF'] as const, [get('fd', socket), 'ENOTSOCK'] as const]) {
          set('use_fd', socket, fd)
          assert.throws(() => findAccessor(space, 'bind')(socket, 'tcp://127.0.0.1:*'), {
            name: 'CzmqError',
            code,
          })
        }
      })
    })

    it('throws ERR_CZMQ_DESTROYED for a destroyed socket', () => {
      const gone: unknown[] = []
      withSocket(zmq.ROUTER, (socket) => gone.push(socket))
      for (const name of names) {
        const { access } = option(name)
        const code = 'ERR_CZMQ_DESTROYED'
        if (access !== 'w') assert.throws(() => get(name, gone[0]), { name: 'CzmqError', code }, name)
        if (access !== 'r')
          assert.throws(() => set(name, gone[0], sample(name)), { name: 'CzmqError', code }, name)
      }
    })

    it('refuses values of another type instead of converting them', () => {
      const strange = [undefined, null, {}, [], () => 0, Symbol('x'), new Proxy({}, {}), new Uint16Array(4)]
      for (const name of names.filter((each) => option(each).access !== 'r')) {
        withSocket(samples[name][0], (socket) => {
          for (const value of strange) {
            assert.throws(
              () => set(name, socket, value),
              (error) => CODES.includes((error as CzmqError).code),
              name,
            )
          }
        })
      }
    })

    it('never calls valueOf or toString of a value', () => {
      const trap = { valueOf: () => assert.fail('valueOf'), toString: () => assert.fail('toString') }
      withSocket(zmq.PUSH, (socket) => {
        assert.throws(() => set('sndhwm', socket, trap), { code: 'ERR_INVALID_ARG_TYPE' })
        assert.throws(() => set('plain_username', socket, trap), { code: 'ERR_INVALID_ARG_TYPE' })
      })
    })

    it('handles a detached buffer, and ignores a forged byteLength', () => {
      withSocket(zmq.SUB, (socket) => {
        const detached = new Uint8Array(8)
        structuredClone(detached.buffer, { transfer: [detached.buffer] })
        set('subscribe', socket, detached)
        const lying = new Uint8Array([65, 66])
        Object.defineProperty(lying, 'byteLength', { value: 2 ** 30 })
        Object.defineProperty(lying, 'length', { value: 2 ** 30 })
        set('subscribe', socket, lying)
        set('unsubscribe', socket, 'AB')
      })
    })
  })
}

function zmqType(
  name:
    | 'PAIR'
    | 'PUB'
    | 'SUB'
    | 'REQ'
    | 'REP'
    | 'DEALER'
    | 'ROUTER'
    | 'PULL'
    | 'PUSH'
    | 'XPUB'
    | 'XSUB'
    | 'STREAM',
): number {
  const { PAIR, PUB, SUB, REQ, REP, DEALER, ROUTER, PULL, PUSH, XPUB, XSUB, STREAM } = zmq
  return { PAIR, PUB, SUB, REQ, REP, DEALER, ROUTER, PULL, PUSH, XPUB, XSUB, STREAM }[name]
}

/** Returns the descriptor of a socket, which Node exposes only internally. */
function descriptor(of: Server | Socket): number {
  return (of as unknown as { _handle: { fd: number } })._handle.fd
}

describe('useFd', () => {
  let server: Server
  beforeEach((done) => {
    server = createServer().listen(0, '127.0.0.1', done)
  })
  afterEach((done) => {
    server.close(() => done())
  })

  for (const { name, withSocket, functions } of optionNamespaces) {
    it(`of ${name} accepts a listening socket`, () => {
      withSocket(zmq.PULL, (socket) => {
        findAccessor({ name, withSocket, functions }, 'setUseFd')(socket, descriptor(server))
        // inproc does not take the descriptor over, so that the server can close it
        findAccessor({ name, withSocket, functions }, 'bind')(socket, 'inproc://with-descriptor')
      })
    })

    it(`of ${name} makes bind throw for a socket that is not listening`, async () => {
      const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
      await once(client, 'connect')
      withSocket(zmq.PULL, (socket) => {
        findAccessor({ name, withSocket, functions }, 'setUseFd')(socket, descriptor(client))
        const bind = findAccessor({ name, withSocket, functions }, 'bind')
        assert.throws(() => bind(socket, 'tcp://127.0.0.1:*'), { name: 'CzmqError', code: 'EINVAL' })
      })
      client.destroy()
    })
  }
})
