import { deepEqual, doesNotMatch, equal, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { secret } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { itNeeding } from '../bed/programs.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'

const SCRIPT = fixedScript('r1#', { show: 'tulip rose', bogus: '% Invalid input: tulip rose' })

describe('a secret that the device does not ask for', () => {
  const { path, remove } = testFolder()
  after(() => {
    delete process.env.UNREAD_SECRET
    remove()
  })

  it('is hidden everywhere except in results, if a variable or file has it at the login', () => {
    const secrets = { enable: secret.env('UNREAD_SECRET'), su: secret.file(`${path}/su`) }
    return withScript(SCRIPT, { secrets }, async ({ host }) => {
      await host.close()
      process.env.UNREAD_SECRET = 'tulip'
      writeFileSync(`${path}/su`, 'rose\n')
      const events: string[] = []
      host.on('output', (text) => events.push(text))
      host.record(`${path}/transcript`)
      equal(await host('show'), 'tulip rose')
      await rejects(host('bogus'), { message: /<enable> <su>/, screen: /<enable> <su>/ })
      doesNotMatch(events.join('') + readFileSync(`${path}/transcript`), /tulip|rose/)
    })
  })

  itNeeding(['mkfifo'], 'is not read from a pipe, and may be missing', async () => {
    execFileSync('mkfifo', [`${path}/pipe`])
    const written = writeFile(`${path}/pipe`, 'rose')
    const secrets = { su: secret.file(`${path}/pipe`), enable: secret.file(`${path}/missing`) }
    const text = await withScript(SCRIPT, { secrets }, ({ host }) => host('show'))
    deepEqual([text, await readFile(`${path}/pipe`, 'utf8')], ['tulip rose', 'rose'])
    await written
  })
})
