import { deepEqual } from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../../../test/helpers/until.ts'
import { testFolder } from '../bed/folder.ts'
import { startPasswordServer } from '../bed/passwords.ts'
import { describeNeeding, SSH_LOGIN } from '../bed/programs.ts'

const LOADER = new URL('../../../../scripts/test/loader.mjs', import.meta.url).href
const PROGRAM = `import { device } from ${JSON.stringify(join(import.meta.dirname, '../../src/index.ts'))}
const [url, knownHosts] = process.argv.slice(-2)
await device({ url, knownHosts, identity: knownHosts }).open()
console.log('open')
setInterval(() => {}, 1000)`

describeNeeding(SSH_LOGIN, 'a program that is killed', () => {
  for (const signal of ['SIGINT', 'SIGKILL'] as const)
    it(`leaves no session and no file behind: ${signal}`, async () => {
      const { path, remove } = testFolder()
      const server = await startPasswordServer()
      const args = ['--import', LOADER, '--input-type=module', '--eval', PROGRAM, '--']
      const url = `ssh://ada:lovelace@127.0.0.1:${server.port}`
      const program = spawn(process.execPath, [...args, url, join(path, 'known_hosts')], {
        env: { ...process.env, XDG_RUNTIME_DIR: path },
        stdio: ['ignore', 'pipe', 'inherit'],
      })
      await once(program.stdout, 'data')
      const left = server.left()
      program.kill(signal)
      await left
      // The folder is removed after the sessions have ended
      await until(() => !readdirSync(path).some((name) => name.startsWith('czmq-device-')))
      deepEqual(readdirSync(path), ['known_hosts'])
      await server.stop()
      remove()
    })
})
