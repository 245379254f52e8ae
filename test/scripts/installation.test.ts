import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { thisMachine } from '../../scripts/setup/machine.mjs'
import { buildLibrary } from '../../scripts/setup/own-library.mjs'

describe('an installation that builds libczmq', () => {
  let project = ''
  before(() => {
    project = mkdtempSync(join(tmpdir(), 'czmq-installation-'))
    for (const folder of ['dist', 'scripts/prebuild']) mkdirSync(join(project, folder), { recursive: true })
    writeFileSync(join(project, 'scripts/prebuild/local.mjs'), '')
  })
  after(() => rmSync(project, { recursive: true }))

  it('succeeds only if the library loads', () => {
    const machine = { ...thisMachine(), project }
    writeFileSync(join(project, 'dist/index.cjs'), "console.error('file too short'); process.exit(1)")
    assert.throws(() => buildLibrary(machine), /does not load:.*file too short.*czmq/is)
    writeFileSync(join(project, 'dist/index.cjs'), "exports.library = { origin: 'package' }")
    buildLibrary(machine)
  })
})
