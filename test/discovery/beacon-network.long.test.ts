import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { Beacon, type BeaconOptions, zbeacon, zsocket, zsys } from '../../src/index.ts'
import { type Outcome, runChild, runCode } from '../helpers/child.ts'
import { isPatched } from '../helpers/patched.ts'
import { itIf, skipWithout } from '../helpers/skip.ts'
import { until } from '../helpers/until.ts'
import {
  describeNetwork,
  enter,
  type Host,
  INTERFACE,
  plugIn,
  unplug,
  useNetwork,
} from '../zbeacon/network.ts'
import { Peer } from '../zbeacon/peer.ts'

const PORT = 5670
const waitOptions = { timeout: 30_000 }

/** A program that announces its address, and prints the hosts that it has found once there are three. */
const NEIGHBOUR_PROGRAM = `
  import { Beacon } from '$src/index.ts'
  const self = new Beacon({ port: ${PORT}, group: process.argv[1] })
  self.subscribe()
  self.publish('I am ' + self.hostname, { interval: 20 })
  const heard = new Set()
  for await (const { address, data } of self) {
    if (heard.size === 3) continue
    heard.add(address + ': ' + data)
    if (heard.size === 3) console.log([...heard].sort().join())
  }
`

/** Creates the point-to-point interface tun0, and keeps it open until stdin ends. */
const TUNNEL_PROGRAM = `
import fcntl, os, struct, sys
TUNSETIFF, IFF_TUN = 0x400454CA, 1
fcntl.ioctl(os.open('/dev/net/tun', os.O_RDWR), TUNSETIFF, struct.pack('16sH22x', b'tun0', IFF_TUN))
print(flush=True)
sys.stdin.read()`

function untilListed(name: string): Promise<void> {
  return until(() => name in networkInterfaces())
}

describeNetwork('Beacon in a network', () => {
  let made: Beacon[]
  let peer: Peer | null
  let neighbours: Neighbour[]

  const network = useNetwork(3)
  beforeEach(() => {
    made = []
    peer = null
    neighbours = []
  })
  afterEach(async () => {
    for (const each of made) each.close()
    for (const each of neighbours) await each.end()
    await peer?.end()
  })

  function host(index: number): Host {
    return network().hosts[index] ?? assert.fail()
  }

  function beacon(options: Partial<BeaconOptions> = {}): Beacon {
    const fresh = new Beacon({ port: PORT, ...options })
    made.push(fresh)
    return fresh
  }

  /**
   * Starts a beacon on another host. It needs its own process, because a beacon keeps checking the interfaces
   * of its thread.
   */
  function neighbour(where: Host, ...args: string[]): Neighbour {
    const back = enter(where)
    try {
      const fresh = new Neighbour(args)
      neighbours.push(fresh)
      return fresh
    } finally {
      back()
    }
  }

  it('uses the first non-loopback interface by default', () => {
    assert.equal(beacon().hostname, '10.77.0.1')
    assert.equal(beacon({ interface: INTERFACE }).hostname, '10.77.0.1')
    assert.equal(beacon({ interface: '10.77.0.1' }).hostname, '10.77.0.1')
    assert.equal(beacon({ interface: 'lo' }).hostname, '127.0.0.1')
  })

  const places: Record<string, number> = { 'the same host': 0, 'another host': 1 }
  for (const [where, index] of Object.entries(places)) {
    it(`receives announcements from a C program on ${where}`, async () => {
      const self = beacon()
      self.subscribe('from')
      peer = new Peer(host(index), PORT, 'from C', 'nothing')
      for (let count = 0; count < 3; count++) {
        const expected = { address: host(index).address, data: Buffer.from('from C') }
        assert.deepEqual(await self.receive(waitOptions), expected)
      }
    })

    it(`announces to a program in C on ${where}`, async () => {
      peer = new Peer(host(index), PORT, '', 'ZRE')
      await peer.waitForLine()
      beacon().publish(Buffer.from('ZRE\x01\x00\xff', 'latin1'), { interval: 50 })
      for (let count = 0; count < 3; count++) assert.equal(await peer.waitForLine(), '10.77.0.1 5A52450100FF')
    })
  }

  it('discovers beacons on all hosts', async () => {
    const others = [neighbour(host(1)), neighbour(host(2))]
    const self = beacon()
    self.subscribe()
    self.publish(`I am ${self.hostname}`, { interval: 20 })
    const all = network().hosts.map(({ address }) => `${address}: I am ${address}`)
    for (const each of others) assert.equal(await each.heard, `${all.join()}\n`)
    const missing = new Set(all)
    while (missing.size > 0) {
      const { address, data } = await self.receive(waitOptions)
      assert.ok(all.includes(`${address}: ${data}`), `${address}: ${data}`)
      missing.delete(`${address}: ${data}`)
    }
  })

  it('receives only announcements on its own interface', async () => {
    const [here, loopback] = [beacon(), beacon({ interface: 'lo' })]
    for (const each of [here, loopback]) {
      each.subscribe()
      each.publish(each.hostname, { interval: 10 })
    }
    for (let count = 0; count < 20; count++) {
      for (const each of [here, loopback])
        assert.deepEqual(await each.receive(waitOptions), {
          address: each.hostname,
          data: Buffer.from(each.hostname),
        })
    }
  })

  it("uses all interfaces with interface: '*'", async () => {
    execFileSync('ip', ['link', 'add', 'more0', 'type', 'bridge'])
    execFileSync('ip', ['addr', 'add', '10.78.0.1/16', 'dev', 'more0'])
    execFileSync('ip', ['link', 'set', 'more0', 'up'])
    try {
      const self = beacon({ interface: '*' })
      self.subscribe()
      self.publish('everywhere', { interval: 20 })
      const addresses = new Set<string>()
      while (addresses.size < 2) addresses.add((await self.receive(waitOptions)).address)
      assert.deepEqual([...addresses].sort(), ['10.77.0.1', '10.78.0.1'])
    } finally {
      execFileSync('ip', ['link', 'del', 'more0'])
    }
  })

  it("hears all networks of its interface, and with '*' announces in them", async () => {
    const second = ['10.79.0.1/24', 'dev', INTERFACE]
    const [unnamed, named, all] = [beacon(), beacon({ interface: INTERFACE }), beacon({ interface: '*' })]
    execFileSync('ip', ['addr', 'add', ...second])
    try {
      all.publish('everywhere', { interval: 20 })
      for (const each of [unnamed, named, all]) {
        each.subscribe()
        const addresses = new Set<string>()
        while (addresses.size < 2) addresses.add((await each.receive(waitOptions)).address)
        assert.deepEqual([[...addresses].sort(), each.hostname], [['10.77.0.1', '10.79.0.1'], '10.77.0.1'])
      }
    } finally {
      execFileSync('ip', ['addr', 'del', ...second])
    }
  })

  it('is recommended by zbeacon for an IPv4 group on which libczmq would abort', async function () {
    if (Object.values(zsys.version()).join('.') !== '4.2.1' || isPatched)
      skipWithout(this, 'an unpatched CZMQ 4.2.1')
    const { code, stdout } = await runCode(
      `import { zbeacon } from '$src/index.ts'
      try { zbeacon.new(${PORT}) } catch (error) { console.log(error.code) }`,
      { env: { ZSYS_IPV4_MCAST_ADDRESS: '239.1.2.3' } },
    )
    assert.deepEqual({ code, stdout }, { code: 0, stdout: 'ENOTSUP\n' })
  })

  it("selects an interface by its position in CZMQ's list", () => {
    assert.equal(beacon({ interface: '0' }).hostname, '10.77.0.1')
    assert.throws(() => beacon({ interface: '7' }), { code: 'ENODEV' })
  })

  itIf('python3', spawnSync('python3', ['--version']).status === 0)(
    'prefers the LAN to a tunnel, and uses a tunnel if there is nothing else',
    async function () {
      if (!existsSync('/dev/net/tun')) skipWithout(this, '/dev/net/tun')
      unplug(host(0))
      const vpn = spawn('python3', ['-c', TUNNEL_PROGRAM], { stdio: ['pipe', 'pipe', 'inherit'] })
      try {
        try {
          await once(vpn.stdout, 'data')
          execFileSync('ip', ['addr', 'add', '10.8.0.5/24', 'dev', 'tun0'])
          execFileSync('ip', ['link', 'set', 'tun0', 'up'])
          await untilListed('tun0')
          assert.equal(beacon().hostname, '10.8.0.5')
        } finally {
          plugIn(host(0))
        }
        await untilListed(INTERFACE)
        for (const group of [undefined, '239.1.2.3']) assert.equal(beacon({ group }).hostname, '10.77.0.1')
        assert.equal(beacon({ interface: 'tun0' }).hostname, '10.8.0.5')
      } finally {
        vpn.stdin.end()
        await once(vpn, 'exit')
      }
    },
  )

  for (const group of ['239.1.2.3', 'ff02::77', 'ff15::77']) {
    it(`discovers other beacons in the multicast group ${group}`, async () => {
      const self = beacon({ group })
      neighbour(host(1), group)
      self.subscribe()
      self.noEcho = true
      self.publish('echo', { interval: 20 })
      for (let count = 0; count < 10; count++) {
        const { address, data } = await self.receive(waitOptions)
        assert.notEqual(address, self.hostname)
        assert.equal(String(data), `I am ${address}`)
      }
    })
  }

  it('interoperates with zbeacon over IPv6 multicast, in both directions', async () => {
    zsys.setIpv6(true)
    const native = zbeacon.new(PORT)
    try {
      const self = beacon({ group: 'ff02::1' })
      self.subscribe('native')
      zbeacon.publish(native, 'native')
      assert.equal(String((await self.receive(waitOptions)).data), 'native')
      zsocket.setRcvtimeo(zbeacon.socket(native), 30_000)
      zbeacon.subscribe(native, 'asynchronous')
      self.publish('asynchronous')
      assert.equal(String(zbeacon.recv(native)?.data), 'asynchronous')
    } finally {
      zbeacon.destroy(native)
      zsys.setIpv6(false)
    }
  })

  for (const group of [undefined, '239.1.2.3', 'ff02::77']) {
    it(`recovers when its interface is removed and restored, ${group ?? 'with broadcast'}`, async () => {
      const self = beacon({ group, interface: INTERFACE })
      const listener = beacon({ group, interface: INTERFACE })
      self.publish('mine', { interval: 20 })
      listener.subscribe()
      await listener.receive(waitOptions)
      unplug(host(0))
      await assert.rejects(
        async () => {
          for (;;) await listener.receive({ timeout: 300 })
        },
        { code: 'EAGAIN' },
      )
      assert.throws(() => beacon({ group }), { code: 'ENODEV' })
      plugIn(host(0))
      assert.equal(String((await listener.receive(waitOptions)).data), 'mine')
    })
  }

  const endings: Record<string, { stdout: string; code: number }> = {
    'announces and listens': { stdout: 'ready\n', code: 0 },
    'waits for an announcement': { stdout: 'ready\nfound\n', code: 0 },
    'waits with a timeout': { stdout: 'ready\nEAGAIN\n', code: 0 },
    'calls process.exit': { stdout: 'ready\n', code: 7 },
    'is a worker': { stdout: 'ready\n', code: 0 },
    'is a terminated worker': { stdout: 'ready\n', code: 0 },
    'drops its beacon': { stdout: 'ready\ncollected\n', code: 0 },
  }
  for (const [situation, expected] of Object.entries(endings)) {
    it(`lets a process exit that ${situation}`, async () => {
      if (situation === 'waits for an announcement') peer = new Peer(host(1), PORT, 'from C', 'nothing')
      const { stdout, code, signal, stderr } = await runChild('test/discovery/children/beacon.ts', {
        args: [situation],
        execArgv: ['--expose-gc'],
      })
      assert.deepEqual({ stdout, code, signal, stderr }, { ...expected, signal: null, stderr: '' })
    })
  }
})

/** A process with a beacon. */
class Neighbour {
  /** The hosts that it has found. */
  readonly heard: Promise<string>
  #process: ChildProcess | undefined
  readonly #ended: Promise<Outcome>

  constructor(args: string[]) {
    let tell: (heard: string) => void
    this.heard = new Promise((resolve) => {
      tell = resolve
    })
    this.#ended = runCode(NEIGHBOUR_PROGRAM, {
      args,
      onStart: (started) => {
        this.#process = started
      },
      onOutput: (text) => tell(text),
    })
  }

  async end(): Promise<void> {
    this.#process?.kill()
    await this.#ended
  }
}
