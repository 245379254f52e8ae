/**
 * The differences between operating systems that matter when calling C. Other modules use this instead of
 * `process.platform`.
 */
export interface Platform {
  /** Whether this is Linux, the only system that has `/proc` and can deny a thread its requested priority. */
  readonly isLinux: boolean
  /**
   * Windows lacks `pipe`, `poll`, `pthread_create`, signals and file modes. Its sockets are not file
   * descriptors.
   */
  readonly isWindows: boolean
  /** The size in bytes of a socket descriptor, and so of `ZMQ_FD`: an `int`, or a `SOCKET` on Windows. */
  readonly descriptorSize: 4 | 8
  /** Whether a `struct sockaddr` begins with its own size, as in BSD. */
  readonly hasAddressSize: boolean
  readonly constants: PlatformConstants
}

/** The constants from system headers that Node does not expose. */
export interface PlatformConstants {
  readonly AF_INET6: number
  readonly SOL_SOCKET: number
  readonly SO_REUSEADDR: number
  readonly SO_ACCEPTCONN: number
  readonly PTHREAD_CREATE_JOINABLE: number
  readonly PTHREAD_CREATE_DETACHED: number
  readonly SIG_SETMASK: number
  readonly RLIMIT_NOFILE: number
  readonly RTLD_NODELETE: number
}

const LINUX: Platform = {
  isLinux: true,
  isWindows: false,
  descriptorSize: 4,
  hasAddressSize: false,
  constants: {
    AF_INET6: 10,
    SOL_SOCKET: 1,
    SO_REUSEADDR: 2,
    SO_ACCEPTCONN: 30,
    PTHREAD_CREATE_JOINABLE: 0,
    PTHREAD_CREATE_DETACHED: 1,
    SIG_SETMASK: 2,
    RLIMIT_NOFILE: 7,
    RTLD_NODELETE: 0x1000,
  },
}

/** Also used for the other BSD systems. */
export const MACOS: Platform = {
  isLinux: false,
  isWindows: false,
  descriptorSize: 4,
  hasAddressSize: true,
  constants: {
    AF_INET6: 30,
    SOL_SOCKET: 0xffff,
    SO_REUSEADDR: 4,
    SO_ACCEPTCONN: 2,
    PTHREAD_CREATE_JOINABLE: 1,
    PTHREAD_CREATE_DETACHED: 2,
    SIG_SETMASK: 3,
    RLIMIT_NOFILE: 8,
    RTLD_NODELETE: 0x80,
  },
}

/** The POSIX constants are placeholders, which are never used on Windows. */
const WINDOWS: Platform = {
  isLinux: false,
  isWindows: true,
  descriptorSize: 8,
  hasAddressSize: false,
  constants: { ...MACOS.constants, AF_INET6: 23 },
}

/** The current platform. */
export const platform: Platform = { linux: LINUX, win32: WINDOWS }[process.platform as string] ?? MACOS
