import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import koffi from 'koffi'
import { Pull, Push } from '../../src/index.ts'
import { describeOnLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { closeAll, open, upTo } from '../sockets/ends.ts'

/** The levels and numbers of `SO_KEEPALIVE`, `TCP_KEEPIDLE`, `TCP_KEEPINTVL` and `TCP_KEEPCNT`. */
const OPTIONS = [
  [1, 9],
  [6, 4],
  [6, 5],
  [6, 6],
]

/** Returns the values of {@link OPTIONS} for each end of this process's connections at a port. */
function readKeepalives(port: number): number[][] {
  const libc = koffi.load(null)
  const getsockopt = libc.func('int getsockopt(int, int, int, void *, void *)')
  const portOf = (name: string, descriptor: number): number => {
    const address = Buffer.alloc(128)
    libc.func(`int ${name}(int, void *, void *)`)(descriptor, address, Int32Array.of(address.length))
    return address.readUInt16BE(2)
  }
  const isAtPort = (descriptor: number): boolean => {
    const remote = portOf('getpeername', descriptor)
    return remote === port || (remote !== 0 && portOf('getsockname', descriptor) === port)
  }

  const descriptors = readdirSync('/proc/self/fd').map(Number).filter(isAtPort)
  return descriptors.map((descriptor) =>
    OPTIONS.map(([level, option]) => {
      const value = Buffer.alloc(4)
      assert.equal(getsockopt(descriptor, level, option, value, Int32Array.of(4)), 0)
      return value.readInt32LE()
    }),
  )
}

describePatched('TCP keepalive', () => {
  for (const scheme of ['tcp', 'ws'])
    describeOnLinux(`over ${scheme}://`, () => {
      afterEach(closeAll)

      async function connect(options: object): Promise<number[][]> {
        const push = open(new Push(options))
        const pull = open(new Pull(options))
        const address = await pull.bind(`${scheme}://127.0.0.1:*`)
        push.connect(address)
        await push.send('hello')
        await pull.receive()
        return readKeepalives(Number(/:(\d+)/.exec(address)?.[1]))
      }

      it('probes from both ends after 60 s, every 60 s, 15 times', async () => {
        assert.deepEqual(await connect({}), Array(2).fill([1, 60, 60, 15]))
      })

      it('uses a chosen value beside the other defaults', async () => {
        assert.deepEqual(await connect({ tcpKeepaliveIdle: 7 }), Array(2).fill([1, 7, 60, 15]))
      })

      it('uses the chosen values with tcpKeepalive: 1', async () => {
        const options = {
          tcpKeepalive: 1,
          tcpKeepaliveIdle: 3600,
          tcpKeepaliveInterval: 5,
          tcpKeepaliveCount: 3,
        }
        assert.deepEqual(await connect(options), Array(2).fill([1, 3600, 5, 3]))
      })

      /** Fills a receiver's queue. `countProbing` returns how many of the connection's ends send probes. */
      async function fill(options: object) {
        const push = open(new Push(options))
        const pull = open(new Pull({ ...options, receiveHighWaterMark: 2 }))
        const address = await pull.bind(`${scheme}://127.0.0.1:*`)
        push.connect(address)
        await push.sendMany(upTo(10).map(String))
        await until(() => pull.readable)
        const port = Number(/:(\d+)/.exec(address)?.[1])
        const countProbing = () => readKeepalives(port).filter(([isOn]) => isOn).length
        const receiveAll = async () => {
          for (const each of upTo(10)) assert.equal(Number(await pull.receive()), each)
        }
        return { countProbing, receiveAll }
      }

      it('pauses by default while the receive queue is full', async () => {
        const { countProbing, receiveAll } = await fill({})
        await until(() => countProbing() === 1)
        await receiveAll()
        await until(() => countProbing() === 2)
      })

      for (const tcpKeepalive of [0, 1])
        it(`keeps tcpKeepalive: ${tcpKeepalive} during and after a full queue`, async () => {
          const { countProbing, receiveAll } = await fill({ tcpKeepalive })
          assert.equal(countProbing(), 2 * tcpKeepalive)
          await receiveAll()
          assert.equal(countProbing(), 2 * tcpKeepalive)
        })

      it('is off with tcpKeepalive: 0', async () => {
        const ends = await connect({ tcpKeepalive: 0 })
        assert.deepEqual(
          ends.map(([isOn]) => isOn),
          [0, 0],
        )
      })
    })
})
