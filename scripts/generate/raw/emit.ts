import type { Headers, Parameter, Prototype } from './headers.ts'
import { isCallback, toKoffiPrototype } from './koffi-types.ts'
import type { Note } from './notes.ts'
import { emitMethod, toPascalCase } from './typescript-types.ts'

/** Returns the contents of `src/raw/generated`, by file name. */
export function emit(headers: Headers, notes: Record<string, Note>): Map<string, string> {
  const files = new Map<string, string>()
  const byClass = groupByClass(headers.prototypes)
  for (const [name, prototypes] of byClass)
    files.set(`${toFileName(name)}.ts`, emitClassFile(name, prototypes, notes))
  files.set('callbacks.ts', emitCallbacksFile(headers))
  files.set('constants.ts', emitConstantsFile(headers))
  files.set('index.ts', emitIndexFile([...byClass.keys()]))
  return files
}

function groupByClass(prototypes: Prototype[]): Map<string, Prototype[]> {
  const groups = new Map<string, Prototype[]>()
  for (const each of prototypes) groups.set(each.class, [...(groups.get(each.class) ?? []), each])
  return groups
}

const BANNER =
  '// Made by `npm run generate` from the C headers and scripts/generate/raw/notes.ts. Do not edit.\n'

function toFileName(name: string): string {
  return name.replaceAll('_', '-')
}

function emitClassFile(name: string, prototypes: Prototype[], notes: Record<string, Note>): string {
  const bound = prototypes.filter((each) => !notes[each.name]?.unbound)
  const rows = bound.map((each) => `  ${each.name}: '${toKoffiPrototype(each, notes[each.name] ?? {})}',\n`)
  const variadic = bound.filter((each) => each.variadic)
  const kinds = variadic.map((each) => `  ${each.name}: '${notes[each.name]?.variadic}',\n`)
  const methods = bound.map((each) => emitMethod(each, notes[each.name] ?? {}))
  const body = methods.join('')
  return [
    BANNER,
    emitImports(body),
    `\n/** Prototypes of ${name} as koffi reads them. */\n`,
    `export const prototypes = {\n${rows.join('')}} as const\n`,
    kinds.length
      ? `\n/** How the variable arguments are read. */\nexport const variadics = {\n${kinds.join('')}} as const\n`
      : '',
    `\n/** The C functions of ${name}. */\nexport interface ${toPascalCase(name)}Functions {\n${body}}\n`,
  ].join('')
}

function emitImports(body: string): string {
  const callbacks = [...new Set(body.match(/\b\w+(?:Fn|Fct|Loader|Destructor)\b/g) ?? [])].sort()
  const types = [
    'ConstMemory',
    'CString',
    'Memory',
    'MessageMemory',
    'NativeFunction',
    'Pointer',
    'PollItem',
    'RawSocket',
    'Ref',
    'Variadic',
  ].filter((each) => new RegExp(`\\b${each}\\b`).test(body))
  const lines = []
  if (callbacks.length) lines.push(`import type { ${callbacks.join(', ')} } from './callbacks.ts'\n`)
  if (types.length) lines.push(`import type { ${types.join(', ')} } from '../types.ts'\n`)
  return lines.join('')
}

/** Emits the indexes of each function's callback parameters, and the signature of each callback type. */
function emitCallbacksFile(headers: Headers): string {
  const rows = headers.prototypes.flatMap(({ name, parameters }) => {
    const indexes = parameters.flatMap((each, index) => (isCallback(each.type) ? [index] : []))
    return indexes.length > 0 ? [`  ${name}: [${indexes.join(', ')}],\n`] : []
  })
  const types = [...headers.callbacks.values()].map(({ name, returns, parameters }) => {
    const list = parameters.map((each) => `${each.name}: ${toCallbackParameterType(each)}`).join(', ')
    return `/** C: \`${returns} (${name})\`. */\nexport type ${toPascalCase(name)} = (${list}) => ${toCallbackResultType(name, returns)}\n`
  })
  return [
    BANNER,
    "import type { Pointer, PollItem } from '../types.ts'\n",
    '\n/** The indexes of the parameters that are callbacks. */\n',
    `export const callbackParameters = {\n${rows.join('')}} as const\n`,
    '\n',
    types.join('\n'),
  ].join('')
}

function toCallbackParameterType({ type, name }: Parameter): string {
  if (type === 'zmq_pollitem_t *') return 'PollItem'
  const [, pointee, isReference] = /^(?:const )?(\w+) \*(\*?)$/.exec(type) ?? []
  if (pointee === undefined) return 'number'
  if (isReference) return `Pointer<'${pointee} *'>`
  if (pointee !== 'void' && pointee !== 'char') return `Pointer<'${pointee}'>`
  return /^(item[12]|key|item_str)$/.test(name) ? 'Pointer' : 'Pointer | null'
}

function toCallbackResultType(name: string, type: string): string {
  if (type === 'void') return 'void'
  if (type.endsWith('*')) return type === 'char *' ? 'Pointer | string | null' : 'Pointer | null'
  return /_(compar|hash)/.test(name.replace(/^zhashx?/, '')) ? 'number | bigint' : 'number | void'
}

function emitConstantsFile(headers: Headers): string {
  const rows = [...headers.constants].map(([name, value]) => {
    const own = name.replace(/^ZMQ_/, '')
    return `/** C: \`${name}\`. */\nexport const ${own} = ${value}\n`
  })
  return `${BANNER}\n${rows.join('')}`
}

function emitIndexFile(classes: string[]): string {
  const sorted = [...classes].sort()
  const lines = sorted.map((each) => `import * as ${each} from './${toFileName(each)}.ts'\n`)
  const types = sorted.map(
    (each) => `import type { ${toPascalCase(each)}Functions } from './${toFileName(each)}.ts'\n`,
  )
  return [
    BANNER,
    lines.join(''),
    types.join(''),
    '\n/** Every class that the headers declare. */\n',
    `export const classes = { ${sorted.join(', ')} }\n`,
    '\n/** Every C function of libczmq and libzmq. */\n',
    `export interface NativeFunctions extends\n  ${sorted.map((each) => `${toPascalCase(each)}Functions`).join(',\n  ')} {}\n`,
  ].join('')
}
