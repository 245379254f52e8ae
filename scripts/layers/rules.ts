import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import { findOrderProblem, isUnordered, type Order } from './order.ts'
import type { Source, Violation } from './source.ts'

/** The entries of czmq that packages may import. All except `czmq/direct` are meant for users, too. */
const PUBLIC_NAMES = ['czmq', 'czmq/direct', 'czmq/v5-compat']

/** The private code that is bundled into each package. */
export const SHARED_ROOT = 'packages/shared'

/** Only src/raw and src/common may mention koffi, the FFI library. */
const KOFFI_PATTERN = /koffi/i

/** The imports that ARCHITECTURE.md allows. */
export interface ImportRules {
  readonly edges: ReadonlySet<string>
  readonly orders: readonly Order[]
}

export function findViolations(source: Source, allowed: ImportRules): Violation[] {
  if (isUnordered(source.path, allowed.orders)) return [createViolation(source, 1, 'belongs to no layer')]
  const imports = source.imports.flatMap((found) => {
    const message = findImportProblem(source.path, found.specifier, allowed)
    return message === null ? [] : [createViolation(source, found.line, message)]
  })
  return source.path.startsWith('src/')
    ? [...imports, ...checkExports(source), ...findKoffiMentions(source)]
    : imports
}

function createViolation(source: Source, line: number, message: string): Violation {
  return { file: source.path, line, message }
}

function findImportProblem(path: string, specifier: string, allowed: ImportRules): string | null {
  if (!specifier.startsWith('.')) return findPackageProblem(path, specifier)
  const target = posix.join(posix.dirname(path), specifier)
  const root = rootOf(path)
  if (target.startsWith(`${SHARED_ROOT}/`) && mayUseSharedCode(path)) return null
  if (path.startsWith(`${root}/test/`) && target.startsWith('test/helpers/')) return null
  if (root === 'benchmark' && /^test\/helpers\/(browser|sshd-account)\.ts$/.test(target)) return null
  if (root !== 'src' && !target.startsWith(`${root}/`))
    return `${root} imports ${target}; outside its folder it may use only the public name czmq`
  return findSpecialRuleProblem(path, target) ?? findOrderProblem(path, target, allowed)
}

/** Returns the separately built part that contains a file: `src`, a package, `examples` or `benchmark`. */
function rootOf(path: string): string {
  const [top = '', folder] = path.split('/')
  return top === 'packages' ? `${top}/${folder}` : top
}

function mayUseSharedCode(path: string): boolean {
  return /^(src|packages\/[^/]+\/(src|test))\//.test(path) && !isGenerated(path)
}

function findPackageProblem(path: string, specifier: string): string | null {
  const root = rootOf(path)
  if (isGenerated(path)) return `generated code imports ${specifier}; it may import only ../types`
  if (root === SHARED_ROOT && !isBuiltin(specifier))
    return `shared code imports ${specifier}; it may import only Node's modules`
  const isOurs = specifier === 'czmq' || specifier.startsWith('czmq/')
  if (root === 'src') return isOurs ? `src imports ${specifier}, which is itself` : null
  if (isOurs && !PUBLIC_NAMES.includes(specifier))
    return `imports ${specifier}; only the public name czmq may be used`
  const isPublic = isOurs || isBuiltin(specifier) || specifier.startsWith('@czmq/')
  return root !== 'examples' || isPublic ? null : `an example imports ${specifier}; it may import only czmq`
}

/** Checks the rules that are stricter than the order of folders. */
function findSpecialRuleProblem(path: string, target: string): string | null {
  if (isGenerated(path) && !isGenerated(target) && !/^src\/raw\/types\.[jt]s$/.test(target))
    return `generated code imports ${target}; it may import only ../types`
  // The CLI is part of the package, but must use the public API like any other program
  if (path.startsWith('src/cli/') && !/^src\/(cli\/|common\/|index\.)/.test(target))
    return `cli imports ${target}; outside its folder it may use only src/index and src/common`
  return null
}

function isGenerated(path: string): boolean {
  return path.startsWith('src/raw/generated/')
}

/**
 * Returns whether an `export *` must be a list instead. Only a file of public constants may be exported
 * whole.
 */
function mustListExports(source: Source, line: number): boolean {
  return !source.imports.some((each) => each.line === line && each.specifier.endsWith('/constants.ts'))
}

function checkExports(source: Source): Violation[] {
  return [
    ...source.defaultExports.map((line) => createViolation(source, line, 'default export')),
    ...source.starExports
      .filter((line) => mustListExports(source, line))
      .map((line) => createViolation(source, line, 'export * instead of a list')),
  ]
}

function findKoffiMentions(source: Source): Violation[] {
  if (/^src\/(raw|common)\//.test(source.path)) return []
  return source.text
    .split('\n')
    .flatMap((text, index) =>
      KOFFI_PATTERN.test(text) ? [createViolation(source, index + 1, 'koffi outside src/raw')] : [],
    )
}
