import { equal, throws } from 'node:assert/strict'
import { findSlowPart } from '../../src/drivers/repetition.ts'
import { type DriverData, driver, type Rule } from '../../src/index.ts'

const exec = { prompt: '%h>', to: { config: 'configure' } }
const config = { prompt: '%h#', to: { exec: 'exit' } }
const when = /code: $/

/** Invalid drivers, and the field that the error names. */
const invalidDrivers: readonly [field: string, data: Partial<DriverData>][] = [
  ['name', { name: 'a b' }],
  ['extends', { extends: 'linus' }],
  ['aliases[1]', { aliases: ['b', '/'] }],
  ['rules.slow.when', { rules: { slow: { when: /(a+)+$/ } } }],
  ['rules.all.when', { rules: { all: { when: /(yes)?/, send: 'no' } } }],
  ['rules.echo.when', { rules: { echo: { when: /yes/, send: 'yes' } } }],
  ['rules.end.send', { rules: { end: { when: 'end', send: 'bye' } } }],
  ['rules.a.in', { rules: { a: { in: 'code', when } } }],
  ['rules.a.to', { rules: { a: { in: 'login', when, to: 'code' } } }],
  ['rules.a.to', { rules: { a: { in: 'login', when, to: 'b' }, b: { in: 'b', when, to: 'b' } } }],
  ['rules.a.fail', { rules: { a: { in: 'login', when, fail: 'CommandFailed' } } }],
  ['rules.a.when', { rules: { a: { when: 'entered config', send: 'page off' } } }],
  ['rules.b', { rules: { a: { when, send: { secret: 'one' } }, b: { when, send: { secret: 'two' } } } }],
  ['refusals[1]', { refusals: [/^%/, /^Error/g] }],
  ['setUp[0]', { setUp: ['page off\nreboot'] }],
  ['tearDown[0]', { tearDown: ['exit\n'] }],
  ['start', { modes: { exec, config }, start: 'privileged' }],
  ['modes.exec.prompt', { modes: { exec: { prompt: '%h ' } } }],
  ['modes.exec.to.privileged', { modes: { exec: { prompt: '%h>', to: { privileged: 'enable' } } } }],
  ['modes.config.to', { modes: { exec, config: { prompt: '%h#' } } }],
  ['modes.config', { modes: { exec: { prompt: '%h>' }, config: { prompt: '%h#' } } }],
  ['modes.config.prompt', { modes: { exec, config: { ...config, prompt: '%h>' } } }],
  ['modes.login', { modes: { login: { prompt: '%h>' } } }],
]

describe('the validation of a driver', () => {
  for (const [field, data] of invalidDrivers)
    it(`names the invalid field: ${field}`, () => {
      throws(() => driver({ name: 'a', ...data }), {
        name: 'InvalidDriver',
        message: new RegExp(`: ${field.replace(/[[\]]/g, '\\$&')} `),
      })
    })

  it('names an unknown field', () => {
    throws(() => driver(Object.assign({ name: 'a' }, { prompts: [] })), /: prompts is not a field/)
    const rule: Rule = Object.assign({ when }, { sent: 'a' })
    throws(() => driver({ name: 'a', rules: { rule } }), /: rules\.rule\.sent is not a field/)
  })

  const slow = [
    /(a+)+$/,
    /(?:a*)*b/,
    /([a-z]+){2,}/,
    /((a+))+/,
    /(x|b+)+?/,
    /(?<n>\w+\s?)*$/,
    /(a{1,9})+/,
    /(a|a)*b/,
  ]
  for (const pattern of [...slow, /(\w|\d)+$/, /([)]+)+/, /(?=(a+)+)/, /(\)+)+/])
    it(`refuses nested quantifiers: ${pattern.source}`, () => {
      equal(typeof findSlowPart(pattern), 'string')
    })

  for (const pattern of [
    /(a+)?b+/,
    /([(+*]a)+/,
    /\(a+\)+/,
    /(foo|bar)*/,
    /a{3}(b+){1}/,
    /[a+]+(\*)+/,
    /(?:a|b)+$/u,
  ])
    it(`accepts a safe pattern: ${pattern.source}`, () => {
      equal(findSlowPart(pattern), null)
    })
})
