import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'

const ROOT = join(import.meta.dirname, '../..')

describe("the gateway's page in the manual", () => {
  const { also } = useFixtures()

  it('shows what its example of uploads prints', async () => {
    const page = readFileSync(join(ROOT, 'docs/gateway.md'), 'utf8')
    const [, printed = ''] = /<!-- examples\/gateway-uploads.ts -->.*?```text\n(.*?)\n```/s.exec(page) ?? []
    const program = also(startTypeScript(join(ROOT, 'examples/gateway-uploads.ts'), []))
    for (const line of printed.split('\n')) assert.equal(await program.readLine(), line)
    assert.equal(await program.waitForExit(), 0)
  })
})
