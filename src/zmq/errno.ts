import { constants } from 'node:os'

/**
 * The system's errno values that libzmq functions can report. libzmq's own values are among the generated
 * constants. An error's `code` is the name of the value.
 */

const { errno } = constants

/** Permission denied. */
export const EACCES: number = errno.EACCES
/** The address is in use. */
export const EADDRINUSE: number = errno.EADDRINUSE
/** The address does not exist on this machine. */
export const EADDRNOTAVAIL: number = errno.EADDRNOTAVAIL
/** The address family is not supported. */
export const EAFNOSUPPORT: number = errno.EAFNOSUPPORT
/** The call would block, or has timed out. */
export const EAGAIN: number = errno.EAGAIN
/** The connection was aborted. */
export const ECONNABORTED: number = errno.ECONNABORTED
/** The peer refused the connection. */
export const ECONNREFUSED: number = errno.ECONNREFUSED
/** The peer reset the connection. */
export const ECONNRESET: number = errno.ECONNRESET
/** A memory address is invalid. */
export const EFAULT: number = errno.EFAULT
/** No peer can be reached. */
export const EHOSTUNREACH: number = errno.EHOSTUNREACH
/** The operation is in progress. */
export const EINPROGRESS: number = errno.EINPROGRESS
/** A signal arrived. */
export const EINTR: number = errno.EINTR
/** An argument or option is invalid. */
export const EINVAL: number = errno.EINVAL
/** Too many files or sockets are open. */
export const EMFILE: number = errno.EMFILE
/** The message is too large. */
export const EMSGSIZE: number = errno.EMSGSIZE
/** The network is down. */
export const ENETDOWN: number = errno.ENETDOWN
/** The network dropped the connection. */
export const ENETRESET: number = errno.ENETRESET
/** The network cannot be reached. */
export const ENETUNREACH: number = errno.ENETUNREACH
/** No buffer space is left. */
export const ENOBUFS: number = errno.ENOBUFS
/** There is no such network interface. */
export const ENODEV: number = errno.ENODEV
/** There is no such endpoint. */
export const ENOENT: number = errno.ENOENT
/** Memory is exhausted. */
export const ENOMEM: number = errno.ENOMEM
/** The socket is not connected. */
export const ENOTCONN: number = errno.ENOTCONN
/** The socket is invalid or closed. */
export const ENOTSOCK: number = errno.ENOTSOCK
/** The socket or the library does not support the operation. */
export const ENOTSUP: number = errno.ENOTSUP
/** The transport is not supported. */
export const EPROTONOSUPPORT: number = errno.EPROTONOSUPPORT
/** The operation timed out. */
export const ETIMEDOUT: number = errno.ETIMEDOUT
