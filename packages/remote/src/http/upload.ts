// Which parameter gets the bytes of an upload. The dashboard's page also uses this, to label its form.

import type { MethodDescription } from '../interface/introspection.ts'

/**
 * Typical names of a parameter that takes a request's binary body. If only the first parameter of a method
 * has such a name, it receives the body even if a query field has the same name.
 */
const UPLOAD_NAME = /^(bytes|data|body|buffer|contents?|blob|payload)$/

/**
 * Returns the method's incoming attachment if it declares one, and otherwise the first parameter that has no
 * value in the query.
 *
 * @param names - The method's parameters, in their order.
 */
export function findUploadParameter(
  method: MethodDescription | undefined,
  names: readonly string[],
  query: { has(name: string): boolean },
): string | undefined {
  return (
    names.find((each) => each === method?.attachments?.incoming) ??
    names.find((each, index) => !query.has(each) || (index === 0 && isUploadName(each, names)))
  )
}

function isUploadName(name: string, names: readonly string[]): boolean {
  return UPLOAD_NAME.test(name) && names.filter((each) => UPLOAD_NAME.test(each)).length === 1
}
