import assert from 'node:assert/strict'
import { join } from 'node:path'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'

const PROGRAM = join(import.meta.dirname, '../helpers/orphaned-callbacks.ts')
const DOUBLED = ['first', 'first', 'second', 'second']

describe('a callback of a call that has failed with ConnectionLost', () => {
  const { also } = useFixtures()

  for (const [mistake, what, method, expected] of [
    ['listener', 'another listener has replaced it', 'follow', DOUBLED],
    ['sameListener', 'a later call has passed it again, and it hears events twice', 'follow', DOUBLED],
    [
      'sameProgress',
      'a later call has passed it again, and the failed job calls it',
      'job',
      ['done', 'done'],
    ],
    ['object', 'it is an object', 'followObject', ['first', 'second']],
  ] as const)
    it(`still runs, and causes one warning if ${what}`, async () => {
      const program = also(startTypeScript(PROGRAM, [mistake]))
      // The program begins with the cases that must cause no warning
      assert.deepEqual(JSON.parse(await program.readLine()), { heard: ['done'], warnings: [] })
      const { heard, warnings } = JSON.parse(await program.readLine()) as {
        heard: string[]
        warnings: string[]
      }
      assert.deepEqual(heard, expected)
      const text = `^CZMQ_REMOTE_ORPHANED_CALLBACK DeliveryWarning: The remote call "${method}" .* stream, .* patience .*$`
      assert.match(warnings.join('\n'), new RegExp(text))
    })
})
