import { deepEqual, equal, match, ok, throws } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { SSHD_USER } from '../../../../test/helpers/sshd-account.ts'
import { ConnectionRefused, Inventory } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_SSHD, startSshd } from '../bed/sshd.ts'

describe('Inventory.run', () => {
  let box: Box
  let inventory: Inventory
  before(async () => {
    box = await startBox({ prompt: 'r1> ' })
    const places = Array.from({ length: 9 }, (_, index) => ({
      url: `telnet://127.0.0.1:${box.port}`,
      name: `sw${index}`,
    }))
    inventory = Inventory.of([
      ...places,
      { url: `telnet://127.0.0.1:${await freePort('tcp')}`, name: 'away' },
    ])
  })
  after(() => box.stop())

  it('yields an outcome for each device, even if one is unreachable', async () => {
    const failed: string[] = []
    const worked: string[] = []
    for await (const { device, value, error } of inventory.run('version', { limit: 5 })) {
      if (error) failed.push(device)
      else worked.push(device)
      if (error) ok(error instanceof ConnectionRefused && error.device === 'away')
      else match(value, /^Version 1/)
    }
    deepEqual(failed, ['away'])
    equal(new Set(worked).size, 9)
  })

  it('never exceeds the concurrency limit, and closes only the sessions that it opened', async () => {
    const open = inventory.get('sw1')
    await open.open()
    let [now, most] = [0, 0]
    const outcomes = inventory.run(
      async (device) => {
        most = Math.max(most, ++now)
        await device('version').finally(() => now--)
        return device
      },
      { limit: 3 },
    )
    for await (const { device, value } of outcomes) if (value) equal(value.mode === null, device !== 'sw1')
    equal(most, 3)
    await open.close()
  })

  it('cancels running commands when the loop ends or the signal is aborted', async () => {
    const some = inventory.filter(({ name }) => name !== 'away')
    const work = (name: string) => (name === 'sw0' ? 'version' : 'ask forever')
    for await (const { device } of some.run((host, { name }, signal) => host(work(name), { signal }))) {
      equal(device, 'sw0')
      break
    }
    const stop = new AbortController()
    const errors: (string | undefined)[] = []
    const outcomes = some.run((host, { name }, signal) => host(work(name), { signal }), {
      limit: 4,
      signal: stop.signal,
    })
    for await (const { error } of outcomes) {
      errors.push(error?.name)
      stop.abort()
    }
    deepEqual(errors, [undefined, ...Array(8).fill('Cancelled')])
  })

  it('waits for a function that does not pass on the signal when the loop ends', async () => {
    let text = ''
    const outcomes = inventory.run(async (host, { name }, signal) => {
      if (name !== 'sw1') return
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
      text = await host('version')
    })
    for await (const _ of outcomes) break
    match(text, /^Version 1/)
  })

  it('reports an error thrown by the function, and rejects invalid arguments', async () => {
    const cause = new TypeError('a mistake')
    for await (const { error } of inventory.filter({ name: 'sw0' }).run(() => Promise.reject(cause)))
      equal(error?.cause, cause)
    throws(() => inventory.run('version', { limit: 0 }), /limit is 0/)
    throws(() => inventory.get('sw77'), /no device "sw77"/)
  })

  it('adds the port to the names of devices that share a host, and accepts the other names of a driver in a platform filter', () => {
    const all = Inventory.of(['ssh://gate:2201/ios', 'ssh://gate:2202', 'ada:pw@other'])
    deepEqual(
      [...all].map(({ name }) => name),
      ['gate:2201', 'gate:2202', 'other'],
    )
    deepEqual(
      [...all.filter({ platform: 'cisco_ios' })].map(({ name }) => name),
      ['gate:2201'],
    )
    throws(() => Inventory.of(['gate', 'gate']), /Targets 1 and 2 are both called "gate"/)
  })

  it('derives device names from local:// and replay:// URLs, and does not add the default username', () => {
    const all = Inventory.of(['local://', 'local:///bin/sh -i', 'replay://sw1.txt'], {
      defaults: { username: 'ada', port: 22 },
    })
    deepEqual(
      [...all].map(({ name, target }) => [name, target.url]),
      [
        ['localhost', 'local://'],
        ['sh', 'local:///bin/sh -i'],
        ['sw1.txt', 'replay://sw1.txt'],
      ],
    )
  })
})

describeWith('sshd', HAS_SSHD, 'an ssh_config as inventory', () => {
  it('connects with the HostName, Port and IdentityFile from that file', async () => {
    const [sshd, folder] = [await startSshd(), testFolder()]
    try {
      const file = join(folder.path, 'ssh_config')
      const { identity, knownHosts } = sshd.place
      const options = `HostName 127.0.0.1\n User ${SSHD_USER}\n Port ${sshd.port}\n IdentityFile ${identity}\n UserKnownHostsFile ${knownHosts}`
      writeFileSync(file, `Host web1 web2\n ${options}\nHost *\n Compression no\n`)
      const outcomes: string[] = []
      for await (const { device, value, error } of (await Inventory.read(file)).run('echo works'))
        outcomes.push(`${device} ${error ?? value}`)
      deepEqual(outcomes.sort(), ['web1 works', 'web2 works'])
    } finally {
      await sshd.stop()
      folder.remove()
    }
  })
})
