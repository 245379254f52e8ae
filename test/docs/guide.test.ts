import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { freePort } from '../helpers/port.ts'
import { anchorsOf, blocksOf, filesOf, listPages, matchesExpected, pageText, programsOf } from './blocks.ts'
import { type Compiled, compilePrograms, TSC } from './compile.ts'
import { examplesOfReference } from './examples-of-reference.ts'

const ROOT = join(import.meta.dirname, '../..')
const GUIDE = join(ROOT, 'docs/guide')
/** Relative to the guide. test/examples/readme.test.ts runs the programs that it quotes from examples. */
const PROJECT_README = '../../README.md'
/** Pages whose programs use worker threads, and have their own test. */
const TESTED_ELSEWHERE = ['threads.md']
/** Matches the port of a local TCP endpoint. */
const PORT = /(?<=tcp:\/\/127\.0\.0\.1:)\d+/g
/** The languages of blocks that no test runs: foreign programs, data files and terminal output. */
const SKIPPED_LANGUAGES = ['', 'c', 'console', 'json', 'python', 'text']

const programs = listPages()
  .filter((each) => !TESTED_ELSEWHERE.includes(each))
  .flatMap(programsOf)
const sharedPrograms = programs.filter(({ runs, environment }) => runs && !environment)
const isolatedPrograms = programs.filter(({ environment }) => environment)

interface Report {
  printed: string
  error: string | null
}

/** Runs the programs in one process, which costs a tenth of one process each. */
async function runTogether({ folder, files }: Compiled): Promise<Map<string, Report>> {
  const paths = sharedPrograms.map((each) => files.get(each) ?? '')
  const child = spawn(process.execPath, [join(import.meta.dirname, 'run-programs.mjs'), folder, ...paths], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let output = ''
  for await (const chunk of child.stdout.setEncoding('utf8')) output += chunk
  const reports = output.trim().split('\n').filter(Boolean)
  return new Map(
    reports.map((each) => {
      const { file, ...report } = JSON.parse(each) as Report & { file: string }
      return [file, report]
    }),
  )
}

/** Returns a function that replaces the TCP ports in the text with free ones. */
async function freePorts(text: string): Promise<(text: string) => string> {
  const free = new Map<string, string>()
  for (const port of new Set(text.match(PORT))) free.set(port, String(await freePort('tcp')))
  return (given) => given.replaceAll(PORT, (port) => free.get(port) ?? port)
}

/** Gives a project the commands and examples that a reader has installed, so that npx needs no registry. */
function installCommands(project: string): void {
  const folder = join(project, 'node_modules/.bin')
  mkdirSync(folder, { recursive: true })
  symlinkSync(ROOT, join(project, 'node_modules/czmq'))
  for (const [name, file] of Object.entries({ tsc: TSC, czmq: join(ROOT, 'dist/cli.js') }))
    writeFileSync(join(folder, name), `#!/bin/sh\nexec node "${file}" "$@"\n`, { mode: 0o755 })
}

const commands = [PROJECT_README, ...listPages()]
  .flatMap(blocksOf)
  .filter(({ note }) => note.startsWith('runs: '))

describe('the check of the guide', function () {
  this.timeout(300_000)
  let compiled: Compiled
  let reports: Map<string, Report>

  before(async () => {
    compiled = compilePrograms(programs, examplesOfReference())
    reports = await runTogether(compiled)
  })

  after(() => rmSync(compiled.folder, { recursive: true, force: true }))

  it('type-checks every program in the guide and the reference', () => {
    assert.deepEqual(compiled.problems, [])
  })

  for (const program of sharedPrograms) {
    it(`runs the program ${program.name} with the documented output`, () => {
      const report = reports.get(compiled.files.get(program) ?? '')
      assert.ok(report, 'it was not reached')
      assert.equal(report.error, null)
      if (program.output !== null) assert.ok(matchesExpected(report.printed, program.output), report.printed)
    })
  }

  for (const program of isolatedPrograms) {
    it(`runs the program ${program.name} in its own process with the documented output`, () => {
      const file = compiled.files.get(program) ?? ''
      const { stdout, stderr, status } = spawnSync(process.execPath, ['--expose-gc', file], {
        env: { ...process.env, ...program.environment },
        encoding: 'utf8',
        cwd: compiled.folder,
        timeout: 60_000,
      })
      assert.equal(status, 0, stderr)
      if (program.output !== null)
        assert.ok(matchesExpected(stdout + stderr, program.output), stdout + stderr)
    })
  }

  for (const { page, line, note, text } of commands) {
    it(`runs the commands at ${page}-${line} with the documented output`, async () => {
      const folder = mkdtempSync(join(compiled.folder, 'files-'))
      const files = filesOf(page)
      const substituted = await freePorts([...files.values()].join(''))
      for (const [name, content] of files) writeFileSync(join(folder, name), substituted(content))
      writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
      installCommands(folder)
      const output = execFileSync('bash', ['-c', substituted(text)], {
        cwd: folder,
        encoding: 'utf8',
        timeout: 240_000,
      })
      assert.ok(matchesExpected(output.trim(), note.slice('runs: '.length)), output)
    })
  }

  it('finds each quoted example identical to its file', () => {
    const shown = listPages()
      .flatMap(blocksOf)
      .filter(({ note }) => note.startsWith('examples/'))
    assert.ok(shown.length > 0)
    for (const { note, text } of shown) assert.equal(text, readFileSync(join(ROOT, note), 'utf8'))
  })

  it('finds no code block in an unknown language', () => {
    const unknown = listPages()
      .flatMap(blocksOf)
      .filter(({ language }) => !['ts', 'js', 'sh', ...SKIPPED_LANGUAGES].includes(language))
    assert.deepEqual(unknown, [])
  })

  it('finds only valid shell commands and existing npm scripts', () => {
    const shell = listPages()
      .flatMap(blocksOf)
      .filter(({ language }) => language === 'sh')
    const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { scripts: object }
    execFileSync('bash', ['-n'], { input: shell.map(({ text }) => text).join('\n') })
    for (const { page, text } of shell)
      for (const [, name = ''] of text.matchAll(/npm run ([\w:-]+)/g))
        assert.ok(name in scripts, `${page}: ${name}`)
  })
})

describe('the pages of the guide', () => {
  it('link to files and headings that exist', () => {
    for (const page of listPages())
      for (const [, link = ''] of pageText(page).matchAll(/\]\(([^)\s]+)\)/g)) {
        if (/^https?:/.test(link)) continue
        const [file = '', anchor] = link.split('#')
        const target = file === '' ? join(GUIDE, page) : join(dirname(join(GUIDE, page)), file)
        assert.ok(existsSync(target), `${page}: ${link}`)
        if (anchor) assert.ok(anchorsOf(readFileSync(target, 'utf8')).includes(anchor), `${page}: ${link}`)
      }
  })

  it('are all linked from the index', () => {
    const index = pageText('README.md')
    for (const page of listPages().filter((each) => each !== 'README.md'))
      assert.ok(index.includes(`](${page})`), page)
  })
})
