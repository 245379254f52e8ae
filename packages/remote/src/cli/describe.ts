import type { Introspection, MethodDescription } from '../interface/introspection.ts'
import { formatType } from '../interface/json-schema.ts'
import { parametersOf } from '../interface/parameters.ts'
import { printRows, type Streams } from './streams.ts'

/** Prints one line for each attribute and method of an interface. */
export async function printInterface(introspection: Introspection, streams: Streams): Promise<void> {
  const attributes = introspection.attributes.map((each) => [each])
  const methods = Object.entries(introspection.methods).map(([name, each]) => [
    `${name}(${formatParameters(each)})${each.schema?.result ? `: ${formatType(each.schema.result)}` : ''}`,
    ...(each.docstring === '' ? [] : [each.docstring]),
  ])
  await printRows(streams, ['MEMBER', 'DESCRIPTION'], [...attributes, ...methods])
}

function formatParameters(method: MethodDescription): string {
  const parameters = parametersOf(method).map(({ name, optional, type }) => {
    const text = formatType(type)
    const mark = optional ? '?' : ''
    return /^unknown(\[\])?$/.test(text) ? `${name}${mark}` : `${name}${mark}: ${text}`
  })
  return parameters.join(', ')
}
