import { ok } from 'node:assert/strict'
import { SHORT_LINE_BYTES } from '../../src/session/long-lines.ts'
import { buildSetup } from '../../src/session/shell-setup.ts'

describe("a shell's setup", () => {
  it('is short enough for any terminal and line editor', () => {
    for (const dialect of ['posix', 'static', 'zsh', 'fish', 'csh'] as const)
      for (const line of buildSetup(dialect, '12345678', 1_000_000))
        ok(line.length <= SHORT_LINE_BYTES, dialect)
  })
})
