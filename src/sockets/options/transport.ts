/** Options of the transports. */
export interface TransportOptions {
  /**
   * Whether IPv6 is used as well as IPv4. The default is the context's `ipv6`, normally `false`.
   *
   * C: `ZMQ_IPV6`
   */
  ipv6: boolean
  /**
   * Whether the operating system sends probes over an idle TCP connection, to detect that it is dead. 0 turns
   * the probes off. With -1 (the default), they are on, with czmq's defaults for their count, idle time and
   * interval. With 1, they are on with the system's defaults.
   *
   * C: `ZMQ_TCP_KEEPALIVE`
   */
  tcpKeepalive: number
  /**
   * How many keepalive probes may go unanswered before the connection is closed, from 1 to 127; -1 (the
   * default) means 15, or the system's default if `tcpKeepalive` is 1.
   *
   * C: `ZMQ_TCP_KEEPALIVE_CNT`
   */
  tcpKeepaliveCount: number
  /**
   * How long a connection must be idle before the first keepalive probe, in seconds from 1 to 32767; -1 (the
   * default) means 60, or the system's default if `tcpKeepalive` is 1.
   *
   * C: `ZMQ_TCP_KEEPALIVE_IDLE`
   */
  tcpKeepaliveIdle: number
  /**
   * The time between two keepalive probes, in seconds from 1 to 32767; -1 (the default) means 60, or the
   * system's default if `tcpKeepalive` is 1.
   *
   * C: `ZMQ_TCP_KEEPALIVE_INTVL`
   */
  tcpKeepaliveInterval: number
  /**
   * Restricts which addresses may connect. Each assignment adds an address, such as `'192.0.2.1'`, or a
   * range, such as `'192.0.2.0/24'` or `'2001:db8::/32'`. `null` (the default) allows all addresses. The
   * getter returns the last value assigned.
   *
   * The {@link ipv6} option does not affect what a range matches. `'::/0'` also matches IPv4 addresses.
   *
   * The filter applies only to `tcp://`; binding to `ws://` fails with `ENOTSUP`.
   *
   * C: `ZMQ_TCP_ACCEPT_FILTER`
   */
  get tcpAcceptFilter(): string | null
  /** The setter also accepts bytes. */
  set tcpAcceptFilter(value: string | Uint8Array | null)
  /**
   * How long TCP keeps resending data that the peer does not acknowledge, in milliseconds, before it closes the
   * connection. With 0 (the default), the operating system decides.
   *
   * C: `ZMQ_TCP_MAXRT`
   */
  tcpMaxRetransmitTimeout: number
  /**
   * The type of service in the IP header, from 0 (the default) to 255.
   *
   * C: `ZMQ_TOS`
   */
  typeOfService: number
  /**
   * The SOCKS5 proxy for connections, as `'127.0.0.1:1080'`; `null` (the default) means none. It applies only
   * to `tcp://`; connecting to `ws://` throws `ENOTSUP`.
   *
   * C: `ZMQ_SOCKS_PROXY`
   */
  get socksProxy(): string | null
  /** The setter also accepts bytes. */
  set socksProxy(value: string | Uint8Array | null)
  /**
   * The user name for the SOCKS5 proxy; `null` (the default) disables authentication. Draft.
   *
   * C: `ZMQ_SOCKS_USERNAME`
   */
  get socksUsername(): string | null
  /** The setter also accepts bytes. */
  set socksUsername(value: string | Uint8Array | null)
  /**
   * The password for the SOCKS5 proxy; `null` by default. Draft.
   *
   * C: `ZMQ_SOCKS_PASSWORD`
   */
  get socksPassword(): string | null
  /** The setter also accepts bytes. */
  set socksPassword(value: string | Uint8Array | null)
  /**
   * The name of the network interface that the socket is restricted to, 1 to 16 bytes; `null` (the default)
   * means any.
   *
   * C: `ZMQ_BINDTODEVICE`
   */
  get interface(): string | null
  /** The setter also accepts bytes. */
  set interface(value: string | Uint8Array | null)
  /**
   * Whether TCP on the same machine uses the loopback fast path: Windows only; `false` by default.
   *
   * C: `ZMQ_LOOPBACK_FASTPATH`
   */
  loopbackFastPath: boolean
  /**
   * The data rate of multicast transports such as PGM, in kilobits per second, up to 2147483; 100 by default.
   * czmq's own libzmq lacks PGM.
   *
   * C: `ZMQ_RATE`
   */
  rate: number
  /**
   * How long a multicast receiver may be absent without losing data, in milliseconds, 10000 by default.
   *
   * C: `ZMQ_RECOVERY_IVL`
   */
  recoveryInterval: number
  /**
   * The largest multicast packet, in bytes from 68 to 65535, 1500 by default.
   *
   * C: `ZMQ_MULTICAST_MAXTPDU`
   */
  multicastMaxTransportDataUnit: number
  /**
   * Whether multicast packets are looped back to this machine; `true` by default.
   *
   * C: `ZMQ_MULTICAST_LOOP`
   */
  multicastLoop: boolean
  /**
   * The buffer size in bytes for VMCI, VMware's transport for virtual machines, if libzmq supports VMCI.
   *
   * C: `ZMQ_VMCI_BUFFER_SIZE`
   */
  vmciBufferSize: number
  /**
   * The minimum size of the VMCI buffer in bytes, if libzmq supports VMCI.
   *
   * C: `ZMQ_VMCI_BUFFER_MIN_SIZE`
   */
  vmciBufferMinSize: number
  /**
   * The maximum size of the VMCI buffer in bytes, if libzmq supports VMCI.
   *
   * C: `ZMQ_VMCI_BUFFER_MAX_SIZE`
   */
  vmciBufferMaxSize: number
  /**
   * The VMCI connect timeout in milliseconds, if libzmq supports VMCI; -1 (the default) means no limit.
   *
   * C: `ZMQ_VMCI_CONNECT_TIMEOUT`
   */
  vmciConnectTimeout: number
  /**
   * How many bytes libzmq reads from the network at once. With 8192 (the default), czmq's own libzmq switches
   * to larger reads while much data is waiting. Any other value stays fixed. Draft.
   *
   * C: `ZMQ_IN_BATCH_SIZE`
   */
  inBatchSize: number
  /**
   * How many bytes libzmq collects for one write to the network. With 8192 (the default), czmq's own libzmq
   * on Linux switches to larger writes while many messages are queued. Any other value stays fixed. Draft.
   *
   * C: `ZMQ_OUT_BATCH_SIZE`
   */
  outBatchSize: number
  /**
   * How long the operating system keeps checking the network device when no data has arrived yet, in
   * microseconds. That can lower latency, and costs CPU time. 0 (the default) disables it. Draft.
   *
   * C: `ZMQ_BUSY_POLL`
   */
  busyPoll: number
}
