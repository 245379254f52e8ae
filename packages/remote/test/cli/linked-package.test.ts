import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { describeIf } from '../../../../test/helpers/skip.ts'

const PACKAGE = join(import.meta.dirname, '../..')
const SERVICE = `console.log(import.meta.resolve('@czmq/remote').includes('/project/') ? 'a copy' : 'the package')
  process.exit()`
const RUN = `"$0" "$1" run --address 'tcp://127.0.0.1:*' service.mjs`

describeIf('Linux or macOS', process.platform !== 'win32')('czmq-remote run, installed as a link', () => {
  const folder = freshFolder()

  for (const [title, line] of Object.entries({
    'its stdout is a pipe': `${RUN} | cat`,
    'its settings are read from a pipe': `echo {} | ${RUN} --config /dev/stdin`,
  }))
    it(`lets a module import that same package if ${title}`, async () => {
      const cwd = join(folder(), 'project')
      mkdirSync(join(cwd, 'node_modules/@czmq'), { recursive: true })
      symlinkSync(PACKAGE, join(cwd, 'node_modules/@czmq/remote'))
      writeFileSync(join(cwd, 'service.mjs'), SERVICE)

      const command = join(PACKAGE, 'dist/cli/main.js')
      const { stdout, stderr } = spawn('sh', ['-c', line, process.execPath, command], { cwd })
      assert.deepEqual(await Promise.all([text(stdout), text(stderr)]), ['the package\n', ''])
    })
})
