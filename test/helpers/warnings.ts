/** A warning of the process. */
export type Warning = Error & { code?: string }

/** Runs `action`, and resolves to the warnings that it has caused. They are not printed. */
export async function collectWarnings(action: () => unknown): Promise<Warning[]> {
  const warnings: Warning[] = []
  const listeners = process.listeners('warning')
  process.removeAllListeners('warning').on('warning', (warning) => warnings.push(warning))
  try {
    await action()
    // A warning is emitted in the next tick
    await new Promise((resolve) => setImmediate(resolve))
    return warnings
  } finally {
    process.removeAllListeners('warning')
    for (const each of listeners) process.on('warning', each)
  }
}
