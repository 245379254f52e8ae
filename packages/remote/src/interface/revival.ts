// Converts arguments to dates and bigints for callers that cannot send these types: JSON, query strings and
// Python's serializers lack them. A value is converted only if a schema has rejected it and reports that it
// expects a Date or a bigint.

/** An issue of a schema, with the fields that zod, valibot and arktype add. */
interface Issue {
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined
  readonly expected?: unknown
  /** The issues of each alternative of a union, with paths relative to the union. */
  readonly errors?: unknown
}

/**
 * Matches a date, or a date and time with a zone. A time without a zone is not converted, because its zone
 * would be a guess.
 */
const ISO_DATE = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d))?$/
const INTEGER = /^-?\d{1,4300}$/

/**
 * Converts the values that a schema has rejected to the Date or bigint that it expected. `path` leads from
 * `holder` to the validated value, and each issue's own path continues from there. The values are replaced in
 * place. Returns whether any value was converted.
 */
export function reviveValues(
  holder: object,
  path: readonly PropertyKey[],
  issues: readonly Issue[],
): boolean {
  let isChanged = false
  for (const { path: issuePath = [], expected, errors } of issues) {
    const keys = [...path, ...issuePath.map((each) => (typeof each === 'object' ? each.key : each))]
    const nestedIssues = Array.isArray(errors) ? (errors.flat() as Issue[]) : []
    if (convertAt(holder, keys, expected) || reviveValues(holder, keys, nestedIssues)) isChanged = true
  }
  return isChanged
}

function convertAt(
  holder: unknown,
  [key = '', ...others]: readonly PropertyKey[],
  expected: unknown,
): boolean {
  if (typeof holder !== 'object' || holder === null || !Object.hasOwn(holder, key)) return false
  const value: unknown = Reflect.get(holder, key)
  if (others.length > 0) return convertAt(value, others, expected)
  const converted = convert(value, String(expected).toLowerCase().replace(/^a /, ''))
  return converted !== undefined && Reflect.set(holder, key, converted)
}

function convert(value: unknown, type: string): Date | bigint | undefined {
  if (type === 'date' && typeof value === 'string') return parseDate(value)
  const isInteger = typeof value === 'string' ? INTEGER.test(value) : Number.isSafeInteger(value)
  return type === 'bigint' && isInteger ? BigInt(value as string | number) : undefined
}

function parseDate(text: string): Date | undefined {
  const [, day] = ISO_DATE.exec(text) ?? []
  const date = new Date(text)
  // `Date` accepts February 30 as a day in March
  return day && date.toJSON() && new Date(day).toJSON()?.startsWith(day) ? date : undefined
}
