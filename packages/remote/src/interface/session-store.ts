// The state that methods keep for a caller's session, and the release of its resources.

export type Resource = Disposable | AsyncDisposable | { close(): unknown }

/** What a session keeps: values of the methods, what must be released with it, and its instances of classes by interface. */
export interface Store {
  readonly values: Map<string, unknown>
  readonly resources: Set<Resource>
  readonly instances: Map<string, object>
}

/** That of a session that begins. */
export function newStore(): Store {
  return { values: new Map(), resources: new Set(), instances: new Map() }
}

/** Releases what was tracked. What goes wrong with one does not keep the others. */
export async function release(resources: Iterable<Resource>): Promise<void> {
  for (const each of resources) {
    try {
      if (Symbol.asyncDispose in each) await each[Symbol.asyncDispose]()
      else if (Symbol.dispose in each) each[Symbol.dispose]()
      else await each.close()
    } catch {
      // Nobody is there any more who could be told
    }
  }
}
