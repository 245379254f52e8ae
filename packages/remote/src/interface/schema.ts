import { BadRequest, RemoteError } from '../common/errors.ts'

/** The part of Standard Schema (version 1) that is needed to validate a value. */
export interface Schema<Value = unknown> {
  readonly '~standard': {
    readonly version: 1
    readonly vendor: string
    validate(value: unknown): SchemaResult<Value> | Promise<SchemaResult<Value>>
    /** The description for {@link introspect}, if the library implements Standard JSON Schema. */
    readonly jsonSchema?: {
      readonly input: (options: { readonly target: string }) => Record<string, unknown>
      readonly output: (options: { readonly target: string }) => Record<string, unknown>
    }
  }
}

/** The result of a {@link Schema}: the validated value, or its issues. */
export type SchemaResult<Value> =
  | { readonly value: Value; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] }

/** A validation error. */
export interface SchemaIssue {
  readonly message: string
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined
}

/** The schemas of a method. */
export interface MethodSchema {
  /** A schema for each argument, in order; null accepts any value. */
  args?: readonly (Schema | null)[]
  result?: Schema
}

/** Where it is, and what is wrong there: what callers are told as `data`. */
interface Issue {
  path: string
  message: string
}

/**
 * The arguments as their schemas make them. One that is left out, and that the method need not be given, is left to the method where its
 * schema has no value for it.
 *
 * @throws {@link BadRequest} (rejects with), whose `data.issues` tells all that is wrong.
 */
export async function checkArguments(
  { name: method, args: described }: { name: string; args: readonly { optional: boolean }[] | null },
  { args = [] }: MethodSchema,
  values: readonly unknown[],
): Promise<readonly unknown[]> {
  const issues: Issue[] = []
  const checked = [...values]
  for (const [index, schema] of args.entries()) {
    if (!schema) continue
    const result = await schema['~standard'].validate(values[index])
    if (result.issues && values[index] === undefined && described?.[index]?.optional) continue
    if (result.issues) issues.push(...result.issues.map((each) => issueOf([index, ...keysOf(each)], each)))
    else if (index < values.length || result.value !== undefined) checked[index] = result.value
  }
  if (issues.length === 0) return checked
  throw new BadRequest(`Method '${method}' does not take these arguments: ${textOf(issues)}`, {
    data: { issues },
  })
}

/**
 * The result as its schema makes it.
 *
 * @throws {@link RemoteError} (rejects with): it is the service's fault.
 */
export async function checkResult(
  method: string,
  { result: schema }: MethodSchema,
  value: unknown,
): Promise<unknown> {
  if (!schema) return value
  const result = await schema['~standard'].validate(value)
  if (!result.issues) return result.value
  const issues = result.issues.map((each) => issueOf(keysOf(each), each))
  throw new RemoteError(`Method '${method}' returned an invalid result: ${textOf(issues)}`, {
    data: { issues },
  })
}

function keysOf({ path = [] }: SchemaIssue): PropertyKey[] {
  return path.map((each) => (typeof each === 'object' ? each.key : each))
}

function issueOf(path: readonly PropertyKey[], { message }: SchemaIssue): Issue {
  return { path: path.map(String).join('.'), message }
}

function textOf(issues: readonly Issue[]): string {
  return issues.map(({ path, message }) => (path === '' ? message : `${path}: ${message}`)).join('; ')
}
