// The constants of zeromq.js 5, with the values of zmq.h.

/** A socket type. */
export const ZMQ_PAIR = 0
/** A socket type. */
export const ZMQ_PUB = 1
/** A socket type. */
export const ZMQ_SUB = 2
/** A socket type. */
export const ZMQ_REQ = 3
/** A socket type. */
export const ZMQ_REP = 4
/** A socket type. */
export const ZMQ_DEALER = 5
/** A socket type. */
export const ZMQ_XREQ = 5
/** A socket type. */
export const ZMQ_ROUTER = 6
/** A socket type. */
export const ZMQ_XREP = 6
/** A socket type. */
export const ZMQ_PULL = 7
/** A socket type. */
export const ZMQ_PUSH = 8
/** A socket type. */
export const ZMQ_XPUB = 9
/** A socket type. */
export const ZMQ_XSUB = 10
/** A socket type. */
export const ZMQ_STREAM = 11

/** A context option. */
export const ZMQ_IO_THREADS = 1
/** A context option. */
export const ZMQ_MAX_SOCKETS = 2

/** A bit of the option `ZMQ_EVENTS`. */
export const ZMQ_POLLIN = 1
/** A bit of the option `ZMQ_EVENTS`. */
export const ZMQ_POLLOUT = 2
/** A bit of the option `ZMQ_EVENTS`. */
export const ZMQ_POLLERR = 4

/** The flag of `send` that means that more frames follow. */
export const ZMQ_SNDMORE = 2

/** A feature flag of version 5, which is always set. */
export const ZMQ_CAN_MONITOR = 1
/** A feature flag of version 5, which is always set. */
export const ZMQ_CAN_DISCONNECT = 1
/** A feature flag of version 5, which is always set. */
export const ZMQ_CAN_UNBIND = 1
/** A feature flag of version 5, which is always set. */
export const ZMQ_CAN_SET_CTX = 1

/** A state of a socket. */
export const STATE_READY = 0
/** A state of a socket. */
export const STATE_BUSY = 1
/** A state of a socket. */
export const STATE_CLOSED = 2

/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_AFFINITY = 4
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_IDENTITY = 5
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_SUBSCRIBE = 6
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_UNSUBSCRIBE = 7
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RATE = 8
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RECOVERY_IVL = 9
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RECOVERY_IVL_MSEC = 9
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_SNDBUF = 11
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RCVBUF = 12
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RCVMORE = 13
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_FD = 14
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_EVENTS = 15
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_TYPE = 16
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_LINGER = 17
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RECONNECT_IVL = 18
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_BACKLOG = 19
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RECONNECT_IVL_MAX = 21
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_MAXMSGSIZE = 22
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_SNDHWM = 23
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RCVHWM = 24
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_MULTICAST_HOPS = 25
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_RCVTIMEO = 27
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_SNDTIMEO = 28
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_IPV4ONLY = 31
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_LAST_ENDPOINT = 32
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_ROUTER_MANDATORY = 33
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_TCP_KEEPALIVE = 34
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_TCP_KEEPALIVE_CNT = 35
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_TCP_KEEPALIVE_IDLE = 36
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_TCP_KEEPALIVE_INTVL = 37
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_TCP_ACCEPT_FILTER = 38
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_DELAY_ATTACH_ON_CONNECT = 39
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_XPUB_VERBOSE = 40
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_ROUTER_RAW = 41
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_IPV6 = 42
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_MECHANISM = 43
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_PLAIN_SERVER = 44
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_PLAIN_USERNAME = 45
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_PLAIN_PASSWORD = 46
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_CURVE_SERVER = 47
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_CURVE_PUBLICKEY = 48
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_CURVE_SECRETKEY = 49
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_CURVE_SERVERKEY = 50
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_ZAP_DOMAIN = 55
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_ROUTER_HANDOVER = 56
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_HEARTBEAT_IVL = 75
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_HEARTBEAT_TTL = 76
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_HEARTBEAT_TIMEOUT = 77
/** A socket option, for `setsockopt` and `getsockopt`. */
export const ZMQ_CONNECT_TIMEOUT = 79
