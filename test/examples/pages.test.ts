import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const ROOT = join(import.meta.dirname, '../..')
const EXAMPLES = join(ROOT, 'examples')
const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { scripts: object }

/** The relative paths of all pages in the examples folder. */
const pages = readdirSync(EXAMPLES, { recursive: true, encoding: 'utf8' }).filter((each) =>
  each.endsWith('.md'),
)

/** Returns the shell commands of a page. */
function commandsOf(page: string): string {
  const text = readFileSync(join(EXAMPLES, page), 'utf8')
  return [...text.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, code = '']) => code).join('')
}

/**
 * Matches a command that starts an example. Captures the program, and its arguments up to the line end, a
 * pipe or an `&`.
 */
const EXAMPLE_COMMAND = /node examples\/(\S+)\.ts([^|&\n]*)/g

/** Returns the maximum number of arguments of an example, from the usage line in its first comment. */
function getMaxArgumentCount(source: string): number {
  const [, usage] = /^ \* +(?:\S.* \| )?node examples\/\S+\.ts(.*)$/m.exec(source) ?? []
  if (usage === undefined || usage.includes('...')) return Number.POSITIVE_INFINITY
  return usage.split(/\s+/).filter(Boolean).length
}

describe('the pages of the examples', () => {
  for (const page of pages) {
    it(`have valid shell commands in ${page} that name existing programs and scripts`, () => {
      const commands = commandsOf(page)
      execFileSync('bash', ['-n'], { input: commands })
      for (const [, name = ''] of commands.matchAll(/npm run ([\w:-]+)/g)) assert.ok(name in scripts, name)
      for (const [, name = '', words = ''] of commands.matchAll(EXAMPLE_COMMAND)) {
        const file = join(EXAMPLES, `${name}.ts`)
        assert.ok(existsSync(file), name)
        const most = getMaxArgumentCount(readFileSync(file, 'utf8'))
        assert.ok(
          words.split(/\s+/).filter(Boolean).length <= most,
          `${name} takes no more than ${most} words`,
        )
      }
    })
  }

  it('show how to start the programs', () => {
    const started = pages.flatMap((page) =>
      [...commandsOf(page).matchAll(EXAMPLE_COMMAND)].map(([, name]) => name),
    )
    assert.ok(started.length > pages.length, 'there is more than one command on a page')
  })
})
