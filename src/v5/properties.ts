/** The options that have a short name, as properties of a socket. */
export interface OptionProperties {
  /** libzmq's file descriptor; read only. */
  _fd: number
  /** `ZMQ_POLLIN` and `ZMQ_POLLOUT`; read only. */
  _ioevents: number
  /** Whether libzmq has further frames of a message; read only. */
  _receiveMore: number
  /** Subscribes to a prefix when it is set. */
  _subscribe: string | Buffer | null
  /** Ends a subscription when it is set. */
  _unsubscribe: string | Buffer | null
  /** The I/O threads for new connections, as a bit mask. */
  affinity: number
  /** The maximum number of connections that wait to be accepted. */
  backlog: number
  /** The connect timeout, in milliseconds. */
  connect_timeout: number
  /** The socket's public CURVE key. */
  curve_publickey: string | Buffer | null
  /** The socket's secret CURVE key. */
  curve_secretkey: string | Buffer | null
  /** Whether the socket is a CURVE server. */
  curve_server: number | boolean
  /** The server's public CURVE key. */
  curve_serverkey: string | Buffer | null
  /** The time between heartbeats, in milliseconds. */
  heartbeat_ivl: number
  /** How long to wait for traffic after a heartbeat, in milliseconds. */
  heartbeat_timeout: number
  /** How long the peer waits for traffic, in milliseconds. */
  heartbeat_ttl: number
  /** The routing id. */
  identity: string | Buffer | null
  /** The last endpoint that was bound or connected; read only. */
  last_endpoint: string | Buffer | null
  /** How long messages are still sent after `close`, in milliseconds. */
  linger: number
  /** 0 for NULL, 1 for PLAIN, 2 for CURVE; read only. */
  mechanism: number
  /** The password for PLAIN. */
  plain_password: string | Buffer | null
  /** Whether the socket is a PLAIN server. */
  plain_server: number | boolean
  /** The user name for PLAIN. */
  plain_username: string | Buffer | null
  /** The rate of multicast, in kilobits per second. */
  rate: number
  /** The size of the system's receive buffer, in bytes. */
  rcvbuf: number
  /** The delay before reconnecting, in milliseconds. */
  reconnect_ivl: number
  /** The recovery interval of multicast, in milliseconds. */
  recovery_ivl: number
  /** The size of the system's send buffer, in bytes. */
  sndbuf: number
  /** The domain for authentication. */
  zap_domain: string | Buffer | null
}
