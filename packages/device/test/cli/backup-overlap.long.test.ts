import { deepEqual, match } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'
import { describeNeeding } from '../bed/programs.ts'

const ENVIRONMENT = { GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' }
/** The pauses between this many attempts add up to almost 3 s. */
const ATTEMPTS = 8
/** Keeps git's lock, as a slow disk does, until the test creates the file `released`. */
const HOOK = '#!/bin/sh\n: >../locked\nwhile [ -e ../locked ] && [ ! -e ../released ]; do sleep 0.05; done\n'

describeNeeding(['git'], 'czmq-device backup --git', () => {
  const folder = freshFolder()
  const at = (name: string) => join(folder(), name)
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd: folder(), encoding: 'utf8', env: { ...process.env, ...ENVIRONMENT } })

  it('waits for the slow commit of another run, and then commits its own files', async () => {
    git('init', '--quiet', 'configs')
    mkdirSync(at('configs/.git/hooks'), { recursive: true })
    writeFileSync(at('configs/.git/hooks/pre-commit'), HOOK, { mode: 0o755 })
    writeFileSync(at('trace'), '')
    const box = await startBox({
      prompt: 'r1#',
      commands: { show: ({ say }) => say('hostname r1\r\nend\r\n') },
    })
    const backUp = (name: string, env = {}) => {
      writeFileSync(
        at(`${name}.csv`),
        `name,platform,url\n${name},cisco-ios,telnet://127.0.0.1:${box.port}\n`,
      )
      const args = ['backup', at('configs'), '-i', at(`${name}.csv`), '--git']
      return czmqDevice(args, { env: { ...ENVIRONMENT, ...env } })
    }
    try {
      const north = backUp('north')
      await until(() => existsSync(at('locked')))
      const south = backUp('south', { GIT_TRACE: at('trace') })
      let hasEnded = false
      void south.then(() => {
        hasEnded = true
      })
      await until(() => hasEnded || readFileSync(at('trace'), 'utf8').split('update-index').length > ATTEMPTS)
      writeFileSync(at('released'), '')
      for (const { out, err } of await Promise.all([north, south])) match(out, /Committed/, err)
    } finally {
      await box.stop()
    }
    deepEqual(git('-C', 'configs', 'log', '--format=%s'), 'Back up south\nBack up north\n')
  })
})
