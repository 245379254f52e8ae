import { deepEqual, equal, ok, throws } from 'node:assert/strict'
import { join } from 'node:path'
import { freePort } from '../../../../test/helpers/port.ts'
import { ConnectionRefused, Inventory, secret } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'
import { type PasswordServer, startPasswordServer } from '../bed/passwords.ts'
import { itNeeding, SSH_LOGIN } from '../bed/programs.ts'

describe('Inventory.poll', () => {
  const folder = testFolder()
  let server: PasswordServer
  let box: Box
  before(async () => {
    server = await startPasswordServer()
    box = await startBox({ prompt: 'r1> ' })
  })
  after(async () => {
    await Promise.all([server.stop(), box.stop()])
    folder.remove()
  })

  const boxes = (count: number) =>
    Inventory.of(
      Array.from({ length: count }, (_, index) => ({
        url: `telnet://127.0.0.1:${box.port}`,
        name: `r${index}`,
      })),
    )

  itNeeding(
    SSH_LOGIN,
    'never overlaps polls of a device, reuses one session, and closes it when the loop ends',
    async () => {
      const password = secret('lovelace')
      const knownHosts = join(folder.path, 'known_hosts')
      const inventory = Inventory.of([{ url: `ssh://ada@127.0.0.1:${server.port}`, password, knownHosts }])
      const lock = join(folder.path, 'lock')
      const replies: boolean[] = []
      for await (const { value } of inventory.poll(`mkdir ${lock} && sleep 0.12 && rmdir ${lock}`, {
        every: 50,
      })) {
        replies.push(value?.ok === true)
        if (replies.length === 4) break
      }
      deepEqual(replies, [true, true, true, true])
      equal(server.attempts.length, 1)
      await server.left()
    },
  )

  it('retries failing devices, and keeps polling the others', async () => {
    const away = `telnet://127.0.0.1:${await freePort('tcp')}`
    const inventory = Inventory.of([`telnet://127.0.0.1:${box.port}`, { url: away, name: 'away' }])
    let [failed, worked] = [0, 0]
    for await (const { device, value, error } of inventory.poll('version', { every: 1 })) {
      if (value) worked++
      else failed++
      if (error) ok(error instanceof ConnectionRefused && device === 'away')
      if (failed >= 3 && worked >= 3) break
    }
  })

  it('waits for a slow reader without losing outcomes', async () => {
    const before = box.typed.length
    const seen: string[] = []
    for await (const { device } of boxes(5).poll('version', { every: 1, limit: 3 })) {
      seen.push(device)
      const asked = box.typed.slice(before).filter((line) => line === 'version').length
      ok(asked <= seen.length + 3, `${asked} polls for ${seen.length} outcomes`)
      if (seen.length === 15) break
      await new Promise((resolve) => setTimeout(resolve, 10))
    }
    equal(new Set(seen).size, 5)
  })

  it('stops when its signal is aborted, and keeps previously open sessions open', async () => {
    const inventory = boxes(2)
    const [mine, other] = [inventory.get('r0'), inventory.get('r1')]
    await mine.open()
    const stop = new AbortController()
    const seen: string[] = []
    for await (const { device } of inventory.poll('version', { every: 60_000, signal: stop.signal })) {
      seen.push(device)
      if (seen.length === 2) setImmediate(() => stop.abort())
    }
    deepEqual(seen.sort(), ['r0', 'r1'])
    deepEqual([mine.mode === null, other.mode === null], [false, true])
    await mine.close()
  })

  it('emits no listener warning if many devices share a signal', async () => {
    const warnings: Error[] = []
    const add = (warning: Error) => void warnings.push(warning)
    process.on('warning', add)
    const { signal } = new AbortController()
    let count = 0
    for await (const { value } of boxes(15).poll('version', { every: 60_000, signal }))
      if (value && ++count === 15) break
    for await (const { value } of boxes(15).run('version', { signal })) if (value) count++
    await new Promise(setImmediate)
    process.off('warning', add)
    deepEqual([count, warnings], [30, []])
  })

  it('rejects an invalid interval or limit', () => {
    throws(() => boxes(1).poll('version', { every: 0 }), /every is 0, not a number/)
    throws(() => boxes(1).poll('version', { every: 1, limit: 0 }), /limit is 0/)
  })
})
