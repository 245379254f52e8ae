type RunningFunction = (...args: never[]) => unknown

/** Whether Node's own code has called `callee`. */
export function isCalledByNode(callee: RunningFunction): boolean {
  return /[ (]node:/.test(getCallerFrame(callee))
}

/** Returns the stack frame of the code that has called `callee`. */
export function getCallerFrame(callee: RunningFunction): string {
  const trace: { stack?: unknown } = {}
  const limit = Error.stackTraceLimit
  const prepare: unknown = Reflect.get(Error, 'prepareStackTrace')
  // The program may have disabled or reformatted stack traces, so use the default settings for this trace.
  // Unlike an assignment, `Reflect.set` does not throw if `Error` is frozen
  Reflect.set(Error, 'stackTraceLimit', 10)
  Reflect.set(Error, 'prepareStackTrace', undefined)
  try {
    Error.captureStackTrace(trace, callee)
    const frames = String(trace.stack).split('\n').slice(1)
    return frames.find((each) => !each.includes('Reflect.get ')) ?? ''
  } finally {
    Reflect.set(Error, 'stackTraceLimit', limit)
    Reflect.set(Error, 'prepareStackTrace', prepare)
  }
}
