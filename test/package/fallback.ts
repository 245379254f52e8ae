// Builds the real libraries as a machine does whose cache is empty, and whose only mirror has Debian's stable suite.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { buildPackage } from '../../scripts/prebuild/build.mjs'
import { chooseOwnTarget } from '../../scripts/prebuild/local-target.mjs'
import { provideStableArchives } from '../../scripts/prebuild/sources.mjs'
import { findFallbackProblems } from '../../scripts/release/fallbacks.mjs'
import { APT_HELPER, type Machine, thisMachine } from '../../scripts/setup/machine.mjs'
import { itWith } from '../helpers/describe-with.ts'
import { temporaryFolder } from '../helpers/folder.ts'

const BUILD_INPUTS = ['LICENSE', 'native', 'packages/native', 'scripts']
const SOURCES_FILE = 'packages/native/sources.json'

/** Copies the inputs of a build. The authors' addresses and the snapshot archive lead nowhere in the copy. */
function copyProject(folder: string): void {
  for (const path of BUILD_INPUTS) cpSync(path, join(folder, path), { recursive: true })
  const pins = readFileSync(SOURCES_FILE, 'utf8').replaceAll(/https?:\/\//g, 'copy:/unreachable/')
  writeFileSync(join(folder, SOURCES_FILE), pins)
}

/** Fills a mirror, and returns a folder with an apt-get that names only this mirror. */
function makeStableMirror(folder: string): string {
  for (const { debian, file } of provideStableArchives(thisMachine())) cpSync(file, join(folder, debian))
  const programs = join(folder, 'bin')
  mkdirSync(programs)
  writeFileSync(join(programs, 'apt-get'), `#!/bin/sh\necho 'copy:${folder}/'\n`, { mode: 0o755 })
  return programs
}

describe("a build from Debian's stable suite", function () {
  this.timeout(15 * 60_000)

  itWith('apt', existsSync(APT_HELPER))('reports the fallback of libsodium, and encrypts with it', () => {
    const project = temporaryFolder()
    copyProject(project)
    const PATH = [makeStableMirror(join(project, 'mirror')), process.env.PATH].join(delimiter)
    const env = { ...process.env, PATH, XDG_CACHE_HOME: join(project, 'cache') }
    const said: string[] = []
    const machine: Machine = { ...thisMachine(), project, env, say: (line) => void said.push(line) }
    const { version: pinned, fallback } = JSON.parse(readFileSync(SOURCES_FILE, 'utf8')).packages.libsodium

    const folder = join(project, 'built')
    buildPackage(machine, chooseOwnTarget(machine), { folder })

    const notice = `Using libsodium ${fallback.version} from Debian's stable suite, because ${pinned} could not be downloaded`
    assert(said.includes(notice), said.join('\n'))
    const versions = JSON.parse(readFileSync(join(folder, 'versions.json'), 'utf8'))
    assert.equal(versions.libsodium, fallback.version)
    assert.equal(versions.sources.libsodium.sha256, fallback.sha256)
    const patches = readFileSync(join(folder, 'LICENSES/patches.txt'), 'utf8')
    assert(patches.includes(new URL(fallback.address).pathname))
    const manifest = { name: 'built', version: '1.0.0' }
    assert.equal(findFallbackProblems({ manifest, sources: versions.sources }).length, 1)

    const options = { env: { ...process.env, CZMQ_LIBRARY: join(folder, 'czmq.node') }, timeout: 60_000 }
    assert.equal(String(execFileSync(process.execPath, ['examples/sockets/curve.ts'], options)), 'hello\n')
  })
})
