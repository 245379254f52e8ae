import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as czmq from '../../src/index.ts'

const SOURCES = join(import.meta.dirname, '../../src')

/** An example from a source comment, with the imports that it implies. */
export interface Example {
  /** The file and the line of the comment's code. */
  name: string
  text: string
}

/** The examples that the reference shows. */
export function examplesOfReference(): Example[] {
  return readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
    .filter((each) => each.endsWith('.ts'))
    .flatMap(examplesIn)
}

function examplesIn(file: string): Example[] {
  const source = readFileSync(join(SOURCES, file), 'utf8')
  return [...source.matchAll(/^ *\* @example\n *\* ```ts\n(.*?)^ *\* ```$/gms)].map((match) => {
    const code = (match[1] ?? '').replace(/^ *\* ?/gm, '')
    const line = source.slice(0, match.index).split('\n').length + 2
    return { name: `${file.replaceAll(/[/.]/g, '-')}-${line}`, text: `${importsFor(code)}\n${code}` }
  })
}

/** Returns the imports as a single line, so that the example's line numbers shift only by one. */
function importsFor(code: string): string {
  if (/^import /m.test(code)) return ''
  const declared = new Set(
    [...code.matchAll(/\b(?:const|let|class|function) (\w+)/g)].map(([, name]) => name),
  )
  const words = new Set(code.match(/(?<![.\w])[A-Za-z]\w*/g))
  const names = [...words].filter((each) => each in czmq && !declared.has(each))
  return `import { ${names.join(', ')} } from 'czmq'`
}
