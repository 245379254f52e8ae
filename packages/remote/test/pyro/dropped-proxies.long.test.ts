import assert from 'node:assert/strict'
import { join } from 'node:path'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { describeWithPyro, sharedPython } from './python.ts'

describeWithPyro('Pyro proxies that the program has dropped', () => {
  const { also } = useFixtures()
  const python = sharedPython()

  it('are disconnected before the daemon is full, so a held proxy keeps its session', async () => {
    const file = join(import.meta.dirname, '../helpers/dropped-pyro-proxies.ts')
    const program = also(startTypeScript(file, [await python().run('serve()')]))
    assert.equal(await program.readLine(), '2')
  })
})
