import assert from 'node:assert/strict'
import { Certificate } from '../../src/index.ts'

describe('the check of option names', () => {
  const create = (options: object) => () => Certificate.generate(options)

  it('suggests the nearest name', () => {
    assert.throws(create({ metadaat: {} }), {
      code: 'ERR_INVALID_ARG_VALUE',
      message: /did you mean 'metadata'\?$/,
    })
  })

  it('does not show a name that may be a key', () => {
    assert.throws(create({ ['k#'.repeat(20)]: true }), {
      message: 'The "options" argument has no option whose name looks like a key. Use only these: metadata',
    })
  })

  it('refuses a signal in the place of the options', () => {
    assert.throws(create(new AbortController().signal), /AbortSignal instead of options: pass { signal }$/)
  })
})
