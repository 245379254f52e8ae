import { equal } from 'node:assert/strict'
import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { czmqDevice } from '../bed/command.ts'
import { describeNeeding } from '../bed/programs.ts'

describeNeeding(['git'], 'czmq-device backup --git', () => {
  const folder = freshFolder()

  it('creates the repository for its owner only, whatever the umask', async () => {
    const inventory = join(folder(), 'hosts.csv')
    // The repository is created even if no device is reachable
    writeFileSync(inventory, `name,platform,url\nr1,frr,telnet://127.0.0.1:${await freePort('tcp')}\n`)
    const env = { GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' }
    const umask = process.umask(0)
    await czmqDevice(['backup', folder(), '-i', inventory, '--git'], { env }).finally(() =>
      process.umask(umask),
    )
    for (const name of ['.git', '.git/objects', '.git/HEAD'])
      equal(statSync(join(folder(), name)).mode & 0o077, 0, name)
  })
})
