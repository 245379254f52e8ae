/**
 * Whether this is Windows, which has no signals, process groups or file modes. There, libuv puts each
 * non-detached child into a job object, which Windows kills when the parent exits.
 */
export const isWindows: boolean = process.platform === 'win32'

/**
 * The `spawn` options that shield a child from Ctrl-C in a terminal: its own process group, or on Windows its
 * own hidden console.
 */
export const DETACHED_SPAWN_OPTIONS: { detached: boolean; windowsHide: boolean } = {
  detached: !isWindows,
  windowsHide: true,
}

/**
 * The reason why this machine cannot run Python engines, or null if it can. They need signals to interrupt
 * tasks.
 */
export const PYTHON_UNSUPPORTED_REASON: string | null = isWindows
  ? 'Python engines do not run on Windows. Use the Windows Subsystem for Linux, or engines on another machine'
  : null
