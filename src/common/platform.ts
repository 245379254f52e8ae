/** What differs between systems for those who call C. Other files ask here, and do not name systems themselves. */
export interface Platform {
  /** Linux alone has `/proc`, and refuses priorities to threads. */
  readonly isLinux: boolean
  /** Windows has none of POSIX: no `pipe`, `poll`, `pthread_create` or signals, no modes of files, and descriptors of sockets are not files. */
  readonly isWindows: boolean
  /** Bytes of the descriptor of a socket, and so of `ZMQ_FD`: an `int`, or a `SOCKET` of Windows. */
  readonly descriptorSize: 4 | 8
  /** Whether a `struct sockaddr` begins with its own size, as in BSD. */
  readonly hasAddressSize: boolean
  readonly constants: PlatformConstants
}

/** Numbers of the system's headers that Node does not know. */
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

/** Also for other systems that come from BSD. */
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

/** Its constants for POSIX are never used. */
const WINDOWS: Platform = {
  isLinux: false,
  isWindows: true,
  descriptorSize: 8,
  hasAddressSize: false,
  constants: { ...MACOS.constants, AF_INET6: 23 },
}

/** The system that runs this program. */
export const platform: Platform = { linux: LINUX, win32: WINDOWS }[process.platform as string] ?? MACOS
