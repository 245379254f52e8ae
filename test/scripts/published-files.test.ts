import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { WORKSPACE_PACKAGES } from '../../scripts/compile/own-packages.mjs'
import { findLinkProblems, inheritLinks } from '../../scripts/release/links.mjs'
import { findPageProblems, isExpectedFile } from '../../scripts/release/pack/contents.mjs'
import { findCloneAssumptions } from '../../scripts/release/pack/pages.mjs'
import { stageDocuments } from '../../scripts/release/pack/tarballs.mjs'
import { type Machine, thisMachine } from '../../scripts/setup/machine.mjs'
import { describeWith } from '../helpers/describe-with.ts'
import { temporaryFolder } from '../helpers/folder.ts'

const CZMQ = { name: 'czmq', folder: '.' }
const REMOTE = { name: '@czmq/remote', folder: 'packages/remote' }
const OWN_FILES = ['README.md', 'docs/guide/sockets.md', 'examples/deploy/Dockerfile']
/** Files that a user creates by following the deployment guide. They must never be published. */
const STRAY_FILES = [
  'examples/deploy/app/.npmrc',
  'examples/deploy/keys.old/secret/admin_secret',
  'examples/deploy/keys.old/secret/gateway.json',
  'examples/deploy/kubernetes/secrets.yaml',
  'examples/deploy/tarballs/czmq-0.2.0.tgz',
  'examples/ironhouse/server_secret',
]

function write(folder: string, files: Record<string, string>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}

function writeEmpty(folder: string, paths: string[]): void {
  write(folder, Object.fromEntries(paths.map((path) => [path, ''])))
}

/** Stages the documents of a package. Returns the files, their text, and what packing has printed. */
function stage(project: string, own = CZMQ, more: Partial<Machine> = {}) {
  const [folder, said] = [temporaryFolder(), [] as string[]]
  stageDocuments({ ...thisMachine(), project, say: (line) => void said.push(line), ...more }, own, folder)
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(folder, path)).isFile())
    .sort()
  return { files, said, read: (path: string) => readFileSync(join(folder, path), 'utf8') }
}

function makeProject(folder = temporaryFolder(), manifest: object = {}): string {
  write(folder, { 'package.json': JSON.stringify({ version: '1.2.0', ...manifest }) })
  writeEmpty(folder, OWN_FILES)
  return folder
}

function track(folder: string): void {
  for (const args of [
    ['init', '-q'],
    ['add', '.'],
  ])
    execFileSync('git', args, { cwd: folder, stdio: 'pipe' })
}

describeWith('git', spawnSync('git', ['--version']).status === 0, 'packing a clone', () => {
  it('takes only tracked files, and names the others', () => {
    const project = makeProject()
    writeEmpty(project, ['packages/remote/docs/errors.md'])
    track(project)
    writeEmpty(project, [...STRAY_FILES, 'docs/guide/notes.md', 'packages/remote/docs/notes.md'])
    const { files, said } = stage(project)
    assert.deepEqual(files, OWN_FILES)
    assert.match(
      String(said),
      /git does not track them: docs\/guide\/notes\.md, .*admin_secret.* and 2 more$/,
    )
    assert.deepEqual(stage(project, REMOTE).files, ['docs/errors.md'])
  })

  it('takes only known files if git is missing', () => {
    const project = makeProject()
    track(project)
    writeEmpty(project, STRAY_FILES)
    assert.deepEqual(stage(project, CZMQ, { env: { PATH: '' } }).files, OWN_FILES)
  })

  it('ignores a repository around the source tree', () => {
    const outer = temporaryFolder()
    const project = makeProject(join(outer, 'czmq'))
    writeEmpty(project, STRAY_FILES)
    track(outer)
    assert.deepEqual(stage(project).files, OWN_FILES)
  })
})

describe('packing a source tree without git', () => {
  it('does not report a .gitignore', () => {
    const project = makeProject()
    writeEmpty(project, ['examples/deploy/.gitignore'])
    assert.deepEqual(stage(project).said, [])
  })

  it('takes only known files, follows no links, and names the others', () => {
    const project = makeProject()
    writeEmpty(project, STRAY_FILES)
    symlinkSync(join(project, 'examples/ironhouse/server_secret'), join(project, 'docs/guide/link.md'))
    const { files, said } = stage(project)
    assert.deepEqual(files, OWN_FILES)
    assert.match(String(said), /^Not packed into czmq, .*admin_secret/)
  })
})

describe('the published pages', () => {
  for (const own of [CZMQ, ...WORKSPACE_PACKAGES])
    it(`of ${own.name} are known files, and work without a clone`, () => {
      const { files, read } = stage(thisMachine().project, own)
      assert.ok(files.includes('README.md'))
      // Ignore .gitignore, because npm never packs it
      assert.deepEqual(
        files.filter((path) => !path.endsWith('.gitignore') && !isExpectedFile(own.name, path)),
        [],
      )
      const pages = files.filter((path) => path.endsWith('.md'))
      assert.deepEqual(
        pages.flatMap((path) => findPageProblems(path, read(path), files)),
        [],
      )
    })

  it('are rejected for commands and notes that need a clone', () => {
    const page = `Until czmq is published, run \`npx tsx examples/a.ts\` or \`node examples/packed.ts\`.

In a clone, run \`npm test -- soak\`.

\`\`\`sh
npm run build && npm explore czmq -- npm run build:native
\`\`\``
    const found = ['Until czmq is published', 'npm run build', 'tsx examples/a.ts']
    assert.deepEqual(findCloneAssumptions(page, ['examples/packed.ts']), found)
  })

  it('link to the repository for files that the package lacks, once it has a URL', () => {
    const project = makeProject(undefined, { repository: { url: 'git+https://example.com/a/b.git' } })
    write(project, {
      'packages/remote/README.md': '[one](../../docs/guide/sockets.md#closing) [two](README.md)',
    })
    assert.equal(
      stage(project, REMOTE).read('README.md'),
      '[one](https://example.com/a/b/blob/v1.2.0/docs/guide/sockets.md#closing) [two](README.md)',
    )
  })
})

describe('repository, bugs and homepage', () => {
  const links = {
    repository: 'https://example.com/a/b',
    bugs: { url: 'https://example.com/a/b/issues' },
    homepage: 'https://example.com',
  }

  it('are required for a release', () => {
    assert.deepEqual(findLinkProblems(links), [])
    assert.match(
      String(findLinkProblems({ bugs: {}, homepage: 'later' })),
      /"repository".*"bugs".*"homepage"/,
    )
  })

  it('are given to the other packages', () => {
    const repository = { type: 'git', url: links.repository, directory: 'packages/remote' }
    assert.deepEqual(inheritLinks(links, 'packages/remote'), { ...links, repository })
  })
})
