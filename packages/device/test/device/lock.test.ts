import { deepEqual, equal, rejects, throws } from 'node:assert/strict'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device, driver } from '../../src/index.ts'
import { type Script, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

/**
 * Junos as its documentation describes it. Another user types a line whenever the candidate is not locked.
 */
function junos(refusal?: string, candidate: string[] = []): Script & { committed: string[] } {
  const committed: string[] = []
  let form: string | null = null
  const reply: Script['reply'] = async (line, console) => {
    if (line === 'configure exclusive' && refusal !== undefined) return refusal
    if (line.startsWith('exit') && form === 'configure exclusive' && candidate.length > 0)
      if ((await console.ask('Discard uncommitted changes? [yes,no] (yes) ')) === 'no') return ''
    if (/^(configure|exit)/.test(line)) form = line.startsWith('exit') ? null : line
    console.prompt = form === null ? '\nops@r1> ' : '\n[edit]\nops@r1# '
    if (line === 'configure exclusive') return 'warning: uncommitted changes will be discarded on exit'
    if (line === 'show | compare') return candidate.join('\n')
    if (line === 'rollback 0') candidate.length = 0
    if (form !== null && line.startsWith('set '))
      candidate.push(line, ...(form === 'configure' ? ['delete other'] : []))
    if (!line.startsWith('commit')) return ''
    committed.push(...candidate.splice(0))
    return 'commit complete'
  }
  return { prompt: '\nops@r1> ', reply, committed }
}

const DENIED = 'error: permission denied'

describe('configure() on Junos', () => {
  const folder = freshFolder()
  const place = { driver: 'junos' }

  it('commits only its own lines, also as a trial commit', () => {
    const router = junos()
    return withScript(router, place, async ({ host }) => {
      deepEqual(await captureWarnings(() => host.configure(['set a', 'set b'])), [])
      await host.configure('set c', { confirm: 5 })
      await host.confirm()
      deepEqual([router.committed, host.mode], [['set a', 'set b', 'set c'], 'exec'])
    })
  })

  it('sends no line if another user has the lock', () =>
    withScript(
      junos('error: configuration database locked by:\n  bob terminal p0'),
      place,
      async ({ host, typed }) => {
        await rejects(host.configure('set a'), { name: 'CommandFailed', message: /locked by/ })
        equal(typed.at(-1), 'configure exclusive')
      },
    ))

  it("sends no line if the candidate has another user's changes, and keeps them", () => {
    const candidate = ['set theirs']
    return withScript(junos('error: configuration database modified', candidate), place, async ({ host }) => {
      await rejects(host.configure('set a'), /database modified.* If another user is editing, try again/)
      deepEqual(candidate, ['set theirs'])
    })
  })

  it('sends no line if the account may not lock', () =>
    withScript(junos(DENIED), place, async ({ host, typed }) => {
      const message = /permission denied. No line was sent.* allow this command.* "configure private"$/
      await rejects(host.configure('set a'), { name: 'CommandFailed', message })
      equal(typed.at(-1), 'configure exclusive')
    }))

  it('fails if a line would leave the mode and so discard the earlier lines', () => {
    const router = junos()
    return withScript(router, place, async ({ host }) => {
      await rejects(host.configure(['set a', 'exit', 'set b']), { name: 'CommandFailed' })
      deepEqual([router.committed, host.mode], [[], 'exec'])
    })
  })

  it("uses a derived driver's own command to enter the mode", () => {
    const modes = {
      exec: { prompt: '%h>', to: { config: 'configure private' } },
      config: { prompt: '%h#', to: { exec: 'exit' } },
    }
    driver({ name: 'junos-private', extends: 'junos', modes })
    return withScript(junos(DENIED), { driver: 'junos-private' }, async ({ host, typed }) => {
      await host.configure('set a')
      deepEqual(typed.slice(-5), ['configure private', 'show | compare', 'set a', 'commit', 'exit'])
    })
  })

  it('refuses a driver whose lock has other fields than its command', () => {
    const lock = { command: 'configure exclusive', taken: /locked/ }
    const data = { name: 'junos-taken', extends: 'junos', configuration: { show: 'show', lock } }
    throws(() => driver(data), { name: 'InvalidDriver', message: /lock\.taken is not a field/ })
  })

  it('replays a transcript that goes on after a refused lock', async () => {
    const file = join(folder(), 'refused.txt')
    await withScript(junos(DENIED), place, async ({ host }) => {
      host.record(file)
      for (const line of ['configure exclusive', 'configure', 'show | compare', 'set a', 'commit'])
        await host.run(line)
      await host.enter('exec')
    })

    await using replayed = device({ url: `replay://${file}`, ...place })
    equal((await replayed.configure('set a')).at(-1)?.text, 'commit complete')
  })

  it('replays a transcript that has no lock, without a warning', async () => {
    const host = device({
      url: `replay://${join(import.meta.dirname, '../transcripts/junos.txt')}`,
      ...place,
    })
    deepEqual(await captureWarnings(() => host.configure('set system host-name mx1')), [])
    await host.close()
  })
})
