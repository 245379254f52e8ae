/**
 * Windows has no signals, process groups or modes of files. Instead, libuv puts each child that is not detached into a job, which Windows
 * kills when the parent ends.
 */
export const isWindows: boolean = process.platform === 'win32'

/** Options of `spawn` that keep Ctrl-C in a terminal from the child: its own process group, or on Windows its own hidden console. */
export const APART: { detached: boolean; windowsHide: boolean } = { detached: !isWindows, windowsHide: true }

/** Why this machine cannot run Python engines; null if it can. They need signals to interrupt tasks. */
export const NO_PYTHON: string | null = isWindows
  ? 'Python engines do not run on Windows. Use the Windows Subsystem for Linux, or engines on another machine'
  : null
