type Path = readonly string[]

/**
 * Creates a proxy for an engine's variables: `ns.math.sqrt(9)` calls a function in the engine, and `await
 * ns.math.pi` fetches a value.
 *
 * @param fetchValue fetches the value at a path
 * @param apply calls the function at a path
 */
export function createNamespace(
  fetchValue: (path: Path) => Promise<unknown>,
  apply: (path: Path, args: readonly unknown[]) => Promise<unknown>,
): unknown {
  const createMember = (path: Path): unknown =>
    new Proxy(() => {}, {
      get: (_, key) => {
        if (key === Symbol.toPrimitive) return () => refuseToConvert(path)
        // JSON.stringify would call toJSON in the engine, and never await the result
        if (typeof key === 'symbol' || key === 'toJSON') return undefined
        // RxJS would take a member with `@@observable` for an observable
        if (key.startsWith('@@')) return undefined
        // Members are thenable, so that they can be awaited. The namespace itself is not
        if (key === 'then') return path.length === 0 ? undefined : createThen(() => fetchValue(path))
        return createMember([...path, key])
      },
      apply: (_, _self, args) => {
        if (path.length === 0) throw new TypeError('ns is not a function. Call one of its members: ns.f(…)')
        const result = apply(path, args)
        // Libraries such as p-timeout call `cancel()` on any thenable that has it, and ignore the result
        if (path.length > 1 && path.at(-1) === 'cancel' && args.length === 0) result.catch(() => undefined)
        return result
      },
      set: (_, key) => {
        throw new TypeError(
          `Variables cannot be assigned through ns, because an assignment cannot be awaited. Use: await engine.set({ ${String(key)}: … })`,
        )
      },
      deleteProperty: () => {
        throw new TypeError(
          'Variables cannot be deleted through ns. Use execute() to delete one, or clear() to delete all',
        )
      },
    })
  return createMember([])
}

function refuseToConvert(path: Path): never {
  const name = ['ns', ...path].join('.')
  throw new TypeError(`${name} is a value in the engine, which must be awaited first: (await engine.${name})`)
}

function createThen(fetch: () => Promise<unknown>): Promise<unknown>['then'] {
  return (fulfilled, rejected) => fetch().then(fulfilled, rejected)
}
