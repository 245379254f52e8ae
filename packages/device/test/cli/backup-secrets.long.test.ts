import { deepEqual, equal, match } from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { czmqDevice } from '../bed/command.ts'
import { fixedScript, serveScript } from '../bed/scripted.ts'

const withKey = (key: string) => `hostname fw\n ikev1 pre-shared-key ${key}\n: end`

describe('czmq-device backup, when a firewall begins to mask its keys', () => {
  const folder = freshFolder()

  /** Backs up a firewall that gives this reply to `more`. Resolves to the result and the file's text. */
  async function backUp(more: string, ...args: string[]) {
    const script = fixedScript('fw#', { more, show: withKey('*****') })
    await using server = createServer(
      (socket) => void serveScript(socket, script).catch(() => socket.destroy()),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const inventory = join(folder(), 'hosts.csv')
    const { port } = server.address() as AddressInfo
    writeFileSync(inventory, `name,platform,url\nfw,asa,telnet://127.0.0.1:${port}\n`)

    const { code, out, err } = await czmqDevice([
      'backup',
      join(folder(), 'configs'),
      '-i',
      inventory,
      ...args,
    ])
    return { code, printed: out + err, text: readFileSync(join(folder(), 'configs/fw'), 'utf8').trimEnd() }
  }

  for (const refusal of ['Command authorization failed', 'ERROR: % Invalid input'])
    it(`keeps the complete file after "${refusal}", unless the secrets may be partial`, async () => {
      await backUp(withKey('Tulip'))
      const refused = await backUp(refusal)
      deepEqual([refused.code, refused.text], [1, withKey('Tulip')])
      match(refused.printed, /--secrets partial/)

      const accepted = await backUp(refusal, '--secrets', 'partial')
      deepEqual([accepted.code, accepted.text], [0, withKey('*****')])
    })

  it('replaces a file whose keys were already hidden or masked', async () => {
    await backUp(withKey('Tulip'), '--secrets', 'hide')
    equal((await backUp('ERROR: % Invalid input')).code, 0)
    equal((await backUp(`: Saved\n${withKey('*****')}`)).code, 0)
  })
})
