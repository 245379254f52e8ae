/**
 * Whether this is Windows, which has no signals, process groups or file modes. On Windows, child processes
 * still end with their parent: libuv puts each non-detached child into a job object, which Windows kills when
 * the parent exits.
 */
export const isWindows: boolean = process.platform === 'win32'

/**
 * The `spawn` options that shield a child from Ctrl-C in a terminal. The child gets its own process group, or
 * on Windows its own hidden console.
 */
export const DETACHED_SPAWN_OPTIONS: { detached: boolean; windowsHide: boolean } = {
  detached: !isWindows,
  windowsHide: true,
}

/**
 * The reason why this machine cannot run Python engines, or null if it can. Python engines need signals to
 * interrupt tasks, and Windows has none.
 */
export const PYTHON_UNSUPPORTED_REASON: string | null = isWindows
  ? 'Python engines do not run on Windows. Use the Windows Subsystem for Linux, or engines on another machine'
  : null
