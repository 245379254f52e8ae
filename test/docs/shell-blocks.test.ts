import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../helpers/describe-with.ts'
import { markdownFiles, ROOT } from './files.ts'

const blocks = markdownFiles.flatMap((page) =>
  [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^ *```(\w*)[^\n]*\n(.*?)^ *```$/gms)].map(
    ([, language = '', text = '']) => ({ page, language, text }),
  ),
)
const shellBlocks = blocks.filter(({ language }) => language === 'sh')

/** Syntax that an interactive zsh or bash treats differently from a script, outside quotes. */
const PITFALLS = {
  'a comment': /(?:^|\s)#/,
  'a pattern, which is an error in zsh if no file matches': /(?<!\$)[*?]|\S\[/,
  'a placeholder, which is a redirection': /<[\w -]+>|…/,
  'a word that begins with =': /\s=\S/,
  'a prompt': /^\$ /,
}

function findPitfalls(line: string): string[] {
  const unquoted = line.replace(/'[^']*'|"[^"]*"/g, 'quoted')
  const found = Object.entries(PITFALLS).flatMap(([name, pattern]) => (pattern.test(unquoted) ? [name] : []))
  // Double quotes do not prevent this one
  return /(?<!\$)![^\s=(]/.test(line.replace(/'[^']*'/g, '')) ? [...found, 'a history expansion'] : found
}

describe('shell commands in the documentation', () => {
  it('contain nothing that fails when it is pasted at a prompt', () => {
    assert.ok(shellBlocks.length > 40)
    const problems = shellBlocks.flatMap(({ page, text }) =>
      text.split('\n').flatMap((line) => findPitfalls(line).map((name) => `${page}: ${name}: ${line}`)),
    )
    assert.deepEqual(problems, [])
  })

  it('are all in blocks of the language sh, without output', () => {
    const command = /^(?:\$ |npm (?:run|start|test|install) |npx )/m
    const others = blocks.filter(
      ({ language, text }) =>
        /^(?:bash|console|shell|zsh)$/.test(language) || (!language && command.test(text)),
    )
    assert.deepEqual(others, [])
  })

  for (const shell of ['bash', 'zsh'])
    describeWith(shell, spawnSync(shell, ['-c', ':']).status === 0, `in ${shell}`, () => {
      it('have valid syntax', () => {
        const input = shellBlocks.map(({ text }) => `{\n${text}}\n`).join('')
        const { status, stderr } = spawnSync(shell, ['-n'], { input, encoding: 'utf8' })
        assert.deepEqual({ status, stderr }, { status: 0, stderr: '' })
      })
    })
})
