import type { RE2JS } from 're2js'
import { BadRequest } from './errors.ts'

const LONGEST = 200
/** Instructions of RE2: an expression of some thirty characters with counts can have thousands. */
const LARGEST = 1000
/** Milliseconds in one turn of the event loop, for all the texts of one expression. */
const MOST_TIME = 500

/**
 * A regular expression of a peer. Those of JavaScript can take forever: `(a|a)(a|a)…` and `a?a?…aa` pass any simple limit. RE2 follows all
 * states at once, so its time grows only with the text. Its syntax has no backreferences and no lookaround. Tests compare the results with
 * those of JavaScript. It matches somewhere in a text, as
 * those of JavaScript do, unless it has `^` and `$`.
 */
export class LinearRegExp {
  readonly #compiled: RE2JS
  #spent = 0

  /** @throws {@link BadRequest} for what is no expression, too large, or not known to RE2. */
  static async compile(source: string): Promise<LinearRegExp> {
    if (source.length > LONGEST) fail(`is longer than ${LONGEST} characters`)
    const compiled = await compile(source)
    if (compiled.programSize() > LARGEST) fail('is too large')
    return new LinearRegExp(compiled)
  }

  private constructor(compiled: RE2JS) {
    this.#compiled = compiled
  }

  /** @throws {@link BadRequest} when it has taken too much time, for many texts in one turn of the event loop. */
  test(text: string): boolean {
    if (this.#spent > MOST_TIME) fail('takes too much time')
    const start = performance.now()
    const matches = this.#compiled.test(text)
    if (this.#spent === 0)
      setImmediate(() => {
        this.#spent = 0
      })
    this.#spent += performance.now() - start
    return matches
  }
}

async function compile(source: string): Promise<RE2JS> {
  // re2js is large, and most programs never need it
  const { RE2JS } = await import('re2js')
  try {
    return RE2JS.compile(source)
  } catch (error) {
    return fail(`cannot be read: ${error instanceof Error ? error.message : error}`)
  }
}

function fail(reason: string): never {
  throw new BadRequest(`The regular expression ${reason}`)
}
