import { type Token, Tokenizer } from '../common/source-tokens.ts'

/** An argument of a method. */
export interface Argument {
  name: string
  optional: boolean
  /** Set for a rest parameter. In a call with named arguments, its value is an array. */
  rest?: true
}

type AnyFunction = (...args: never) => unknown

/** Parses declarations such as `'symbol', 'currency?', '...tags'`. */
export function parseDeclaredArguments(names: readonly string[]): Argument[] {
  return names.map((each, index) => {
    const name = each.replace(/\?$/, '')
    const isRest = name.startsWith('...') && index === names.length - 1
    return isRest ? { name: name.slice(3), optional: true, rest: true } : { name, optional: name !== each }
  })
}

/**
 * Reads the parameters from a function's source. Returns null if that is impossible, as for a native or bound
 * function.
 */
export function readFunctionArguments(method: AnyFunction): Argument[] | null {
  const source = Function.prototype.toString.call(unwrap(method))
  if (/\{\s*\[native code\]\s*\}\s*$/.test(source)) return null

  const tokens = new Tokenizer(source)
  let previousToken = tokens.next()
  let token = tokens.next()
  if (previousToken?.text === 'async' && token?.kind === 'name')
    [previousToken, token] = [token, tokens.next()]

  // One parameter without parentheses
  if (previousToken?.kind === 'name' && token?.text === '=')
    return [{ name: previousToken.text, optional: false }]
  return parseParameters(tokens, [previousToken, token])
}

/**
 * Parses the parameter list of a function. A computed method name before the list is skipped, because it may
 * contain parentheses too.
 */
function parseParameters(tokens: Tokenizer, first: readonly (Token | null)[]): Argument[] | null {
  const rest = [...first]
  const next = (): Token | null => (rest.length > 0 ? (rest.shift() ?? null) : tokens.next())
  const parameters: Token[][] = [[]]
  let depth = 0
  let isInside = false
  for (let token = next(); token !== null; token = next()) {
    const text = token.kind === 'sign' ? token.text : ''
    if (isInside && depth === 1 && text === ')')
      return parameters.filter((each) => each.length > 0).map(parseParameter)
    if (isInside && depth === 1 && text === ',') parameters.push([])
    else if (isInside) parameters.at(-1)?.push(depth === 1 ? token : { kind: 'value', text: '' })
    if (text === '(' && depth === 0) isInside = true
    if (text !== '' && '([{'.includes(text)) depth++
    if (text !== '' && ')]}'.includes(text)) depth--
  }
  return null
}

/**
 * Parses one parameter. `parseParameters` has blanked the tokens inside brackets, so any remaining `=` starts
 * the parameter's default value.
 */
function parseParameter(tokens: readonly Token[], index: number): Argument {
  const isRest = tokens[0]?.text === '.'
  const target = tokens[isRest ? 3 : 0]
  const name = target?.kind === 'name' ? target.text : `arg${index}`
  if (isRest) return { name, optional: true, rest: true }
  return { name, optional: tokens.some(({ text }) => text === '=') }
}

/**
 * The key under which a `Proxy` exposes the function that it wraps. The `Proxy` itself has no source text.
 */
export const WRAPPED_FUNCTION: unique symbol = Symbol('wrappedFunction')

function unwrap(method: AnyFunction): unknown {
  const wrapped: unknown = Reflect.get(method, WRAPPED_FUNCTION)
  return typeof wrapped === 'function' ? wrapped : method
}
