// Provides compiler helpers as globals. Compilers define these helpers at the top of a module, so a function
// that is sent to an engine as source would lack them. This file covers esbuild, tsx, Babel and vitest, and
// TypeScript's output for older targets and CommonJS.

import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { SYNTAX_HELPERS } from './compiled-syntax.ts'
import { importModule } from './modules.ts'

type Step = IteratorResult<unknown>
type Values = Record<PropertyKey, unknown>

const identity = (value: unknown): unknown => value

/** Runs an async function that was compiled to a generator. */
function runAsyncFunction(
  owner: unknown,
  args: unknown,
  _: unknown,
  body: () => Generator,
): Promise<unknown> {
  const steps = Reflect.apply(body, owner, (args as []) ?? []) as Generator
  return new Promise((resolve, reject) => {
    const advance = (step: () => Step): void => {
      try {
        const { done, value } = step()
        if (done) resolve(value)
        else
          Promise.resolve(value).then(
            (settled) => advance(() => steps.next(settled)),
            (error: unknown) => advance(() => steps.throw(error)),
          )
      } catch (error) {
        reject(error)
      }
    }
    advance(() => steps.next())
  })
}

/** Implements `const { a, ...rest } = values`. */
function omitKeys(values: Values, without: readonly PropertyKey[]): Values {
  const others = { ...values }
  for (const name of without) delete others[name]
  return others
}

const isModule = (value: unknown): boolean => Boolean((value as Values | null)?.__esModule)
const importDefault = (value: unknown): unknown => (isModule(value) ? value : { default: value })
const importStar = (value: unknown): unknown =>
  isModule(value) ? value : { ...(value as Values), default: value }

/**
 * Implements vitest's `import()`. Vitest rewrites project files to `/src/work.js`, and other files to
 * `/@fs/home/…`.
 */
function viteImport(specifier: string): Promise<unknown> {
  const name = specifier.replace(/^\/@fs(?=\/)|^\/@id\//, '').replace(/\?v=\w+$/, '')
  return importModule(name.startsWith('/') && !existsSync(name) ? `.${name}` : name)
}

/** Implements TypeScript's `rewriteRelativeImportExtensions` option. */
function withJsExtension(specifier: unknown): unknown {
  const isRelative = typeof specifier === 'string' && /^\.\.?\//.test(specifier)
  return isRelative ? specifier.replace(/(?<!\.d)\.([cm]?)tsx?$/, '.$1js') : specifier
}

const COMPILER_HELPERS: readonly (readonly [compiler: string, helpers: RegExp])[] = [
  [
    'TypeScript',
    /^(?:tslib_\d+|__(?:assign|decorate|esDecorate|extends|generator|makeTemplateObject|metadata|param|propKey|read|runInitializers|setFunctionName|spreadArray|values))$/,
  ],
  [
    'esbuild or tsx',
    /^__(?:async|decorat\w+|objRest|pow|private\w+|publicField|restKey|spread(?:Props|Values)|super\w+|template|toESM)$/,
  ],
  [
    'Babel or SWC',
    /^_(?:async|await|class|create_?[cC]lass|define_?[pP]roperty|object_?[sSwW]|sliced|ts_|using|wrap_?[aA]sync)\w*$/,
  ],
]

/** Returns the compiler that emits a helper with this name, if any. */
export function findCompiler(name: string): string | undefined {
  return COMPILER_HELPERS.find(([, helpers]) => helpers.test(name))?.[0]
}

/**
 * Defines the helpers as globals, along with the exports of this package that functions may use.
 *
 * @param file the file from which `require` resolves packages
 * @param packageExports the exports of this package
 */
export function provideGlobals(file: string, packageExports: Readonly<Record<string, unknown>>): void {
  const globals = {
    ...{ __name: identity, __awaiter: runAsyncFunction, __rest: omitKeys, __importDefault: importDefault },
    ...{ __importStar: importStar, require: createRequire(file), ...packageExports },
    ...{ _interopRequireDefault: importDefault, _interopRequireWildcard: importStar },
    ...{ __vite_ssr_dynamic_import__: viteImport, __rewriteRelativeImportExtension: withJsExtension },
    ...SYNTAX_HELPERS,
    // The names that TypeScript, esbuild and Babel give the import of '@czmq/engine' in CommonJS output
    ...{ engine_1: packageExports, import_engine: packageExports, _engine: packageExports },
  }
  for (const [name, value] of Object.entries(globals))
    Object.defineProperty(globalThis, name, { value, writable: true, configurable: true })
}
