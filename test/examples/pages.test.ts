import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const ROOT = join(import.meta.dirname, '../..')
const EXAMPLES = join(ROOT, 'examples')
const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { scripts: object }

/** All pages in the folder, by their paths in it. */
const pages = readdirSync(EXAMPLES, { recursive: true, encoding: 'utf8' }).filter((each) =>
  each.endsWith('.md'),
)

/** The commands of a page, and what it says of them. */
function commandsOf(page: string): string {
  const text = readFileSync(join(EXAMPLES, page), 'utf8')
  return [...text.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, code = '']) => code).join('')
}

/** What is after its program in each command that starts an example: the words to the end, a pipe or an `&`. */
const STARTED = /node build\/examples\/(\S+)\.js([^|&\n]*)/g

/** How many words the program of an example takes, by its first comment, where there is such a line. */
function mostWords(source: string): number {
  const [, usage] = /^ \* +(?:\S.* \| )?node build\/examples\/\S+\.js(.*)$/m.exec(source) ?? []
  if (usage === undefined || usage.includes('...')) return Number.POSITIVE_INFINITY
  return usage.split(/\s+/).filter(Boolean).length
}

describe('the pages of the examples', () => {
  for (const page of pages) {
    it(`have valid shell commands in ${page} that name existing programs and scripts`, () => {
      const commands = commandsOf(page)
      execFileSync('bash', ['-n'], { input: commands })
      for (const [, name = ''] of commands.matchAll(/npm run ([\w:-]+)/g)) assert.ok(name in scripts, name)
      for (const [, name = '', words = ''] of commands.matchAll(STARTED)) {
        const file = join(EXAMPLES, `${name}.ts`)
        assert.ok(existsSync(file), name)
        const most = mostWords(readFileSync(file, 'utf8'))
        assert.ok(
          words.split(/\s+/).filter(Boolean).length <= most,
          `${name} takes no more than ${most} words`,
        )
      }
    })
  }

  it('show how to start the programs', () => {
    const started = pages.flatMap((page) => [...commandsOf(page).matchAll(STARTED)].map(([, name]) => name))
    assert.ok(started.length > pages.length, 'there is more than one command on a page')
  })
})
