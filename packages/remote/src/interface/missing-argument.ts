import type { Argument } from './signature.ts'

/** Says that an argument is required. The sender of an upload may not know that others can accompany it. */
export function describeMissing({ name }: Argument, given: readonly unknown[]): string {
  const isUpload = given.some((each) => each instanceof Uint8Array)
  const remedy = isUpload ? '; send it with the upload, or give the parameter a default value' : ''
  return `requires argument '${name}'${remedy}`
}
