import { Context } from '../client/context.ts'
import { DEFAULT_NAMESERVER, pick, type Settings } from './settings.ts'

export function createClient(settings: Settings): Context {
  const options = pick(settings, 'certificate', 'timeout', 'connectTimeout')
  const context = new Context({ nameserver: settings.nameserver ?? DEFAULT_NAMESERVER, ...options })
  context.token = settings.token ?? null
  return context
}

/**
 * Runs an action with a new client, and always closes the client. The action is abandoned if the signal is
 * aborted.
 */
export async function withClient<Result>(
  settings: Settings,
  signal: AbortSignal,
  action: (context: Context) => Promise<Result>,
): Promise<Result> {
  const context = createClient(settings)
  try {
    return await Promise.race([action(context), rejectOnAbort(signal)])
  } finally {
    await context.close()
  }
}

function rejectOnAbort(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    const stop = (): void => reject(signal.reason as Error)
    if (signal.aborted) stop()
    else signal.addEventListener('abort', stop, { once: true })
  })
}
