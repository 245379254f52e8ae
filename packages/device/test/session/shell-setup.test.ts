import { ok } from 'node:assert/strict'
import { SHORT_LINE_BYTES } from '../../src/session/long-lines.ts'
import { createShellPrompt } from '../../src/session/shell-prompt.ts'

describe("a shell's setup", () => {
  it('is short enough for any terminal and line editor', () => {
    for (const dialect of ['posix', 'zsh', 'fish', 'csh'] as const)
      ok(createShellPrompt().command(dialect).length <= SHORT_LINE_BYTES, dialect)
  })
})
