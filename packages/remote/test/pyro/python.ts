import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { Program } from '../helpers/programs.ts'

const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache')

/** The path of a Python interpreter with Pyro5, Pyro4 and msgpack. `.ci/run` installs it. */
export const PYTHON: string = process.env.CZMQ_PYRO_PYTHON ?? join(cache, 'czmq/pyro5/bin/python')

export const SERIALIZERS = ['serpent', 'json', 'msgpack'] as const

export function describeWithPyro(title: string, body: (this: Mocha.Suite) => void): void {
  describeWith('Pyro5', existsSync(PYTHON), title, body)
}

/** A `peer.py` process, which runs code in the scope of that file. */
export class Python extends Program {
  constructor() {
    super(PYTHON, ['-B', join(import.meta.dirname, 'peer.py')])
  }

  /** Runs code, and resolves to the `str` of its last expression, or to `Class: message` if it raises. */
  run(code: string): Promise<string> {
    this.writeLine(JSON.stringify(code))
    return this.readLine().then((line) => JSON.parse(line) as string)
  }

  async expect(code: string, expected: string | RegExp): Promise<void> {
    const actual = await this.run(code)
    if (typeof expected === 'string') assert.equal(actual, expected, code)
    else assert.match(actual, expected, code)
  }
}

/** Starts one Python process for all tests of the calling suite. */
export function sharedPython(): () => Python {
  let python: Python
  before(() => {
    python = new Python()
  })
  after(() => python.close())
  return () => python
}
