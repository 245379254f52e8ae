import type { OptionName } from '../../../src/raw/io/socket-options.ts'

/** The documentation and sample value of a socket option. */
export interface Description {
  /**
   * A noun phrase that names the option, and a description of its values. The optional third string replaces
   * "Sets <noun phrase>" in the setter's comment.
   */
  readonly text: readonly [what: string, values: string, setter?: string]
  /** A socket type that has the option, and a valid value. Used by tests and `zsockopt_test`. */
  readonly sample: readonly [socketType: string, value?: number | string]
}

const LATER_CONNECTIONS_NOTE = 'for connections made afterwards'

export const descriptions: Readonly<Record<OptionName, Description>> = {
  priority: {
    text: [
      "the priority of the socket's packets (SO_PRIORITY)",
      '0 is the lowest, and the default; more than 6 needs a privilege',
    ],
    sample: ['ROUTER', 1],
  },
  reconnect_stop: {
    text: [
      'when not to connect again',
      'a sum of `zmq.RECONNECT_STOP_…`: 1 when refused, 2 when the handshake failed; 0 (the default) means never',
    ],
    sample: ['ROUTER', 1],
  },
  only_first_subscribe: {
    text: [
      'whether only the first frame of a message subscribes',
      'off by default: each frame that begins with a byte 1 or 0 subscribes or unsubscribes',
    ],
    sample: ['XPUB', 1],
  },
  hello_msg: {
    text: ['the message that each new peer is sent first', 'the bytes of one frame; none by default'],
    sample: ['ROUTER', 'hello'],
  },
  disconnect_msg: {
    text: ['the message received when a peer disconnects', 'the bytes of one frame; none by default'],
    sample: ['ROUTER', 'bye'],
  },
  wss_trust_system: {
    text: ['whether `wss://` trusts the certificates of the system', 'off by default'],
    sample: ['DEALER', 1],
  },
  wss_hostname: {
    text: ["the host name that the server's certificate of `wss://` must have", 'text'],
    sample: ['DEALER', 'host.example'],
  },
  wss_trust_pem: {
    text: ['the certificates that `wss://` trusts', 'text in PEM format'],
    sample: ['DEALER', 'pem'],
  },
  wss_cert_pem: {
    text: ['the certificate of a server of `wss://`', 'text in PEM format'],
    sample: ['DEALER', 'pem'],
  },
  wss_key_pem: {
    text: ['the private key of a server of `wss://`', 'text in PEM format'],
    sample: ['DEALER', 'pem'],
  },
  out_batch_size: {
    text: ['how much is sent to the system at once', 'bytes, 8192 by default'],
    sample: ['ROUTER', 16384],
  },
  in_batch_size: {
    text: ['how much is received from the system at once', 'bytes, 8192 by default'],
    sample: ['ROUTER', 16384],
  },
  socks_password: {
    text: ['the password for the SOCKS proxy', 'a string, empty by default'],
    sample: ['ROUTER', 'password'],
  },
  socks_username: {
    text: ['the user name for the SOCKS proxy', 'text; empty (the default) is without authentication'],
    sample: ['ROUTER', 'username'],
  },
  xpub_manual_last_value: {
    text: [
      'whether a manual XPUB sends what is sent next to the newest subscriber only',
      'off by default; switches `xpub_manual` on',
    ],
    sample: ['XPUB', 1],
  },
  router_notify: {
    text: [
      'which connects and disconnects of peers are received as empty messages with their routing id',
      'a sum of 1 (`zmq.NOTIFY_CONNECT`) and 2 (`zmq.NOTIFY_DISCONNECT`); 0 by default',
    ],
    sample: ['ROUTER', 3],
  },
  multicast_loop: {
    text: ['whether what is sent by multicast reaches this machine, too', 'on by default'],
    sample: ['SUB', 1],
  },
  metadata: {
    text: [
      'a property that is sent to peers in the handshake',
      'text like `X-key:value`; once for each property',
    ],
    sample: ['DEALER', 'X-testkey:testvalue'],
  },
  loopback_fastpath: {
    text: ['whether TCP within the machine uses the loopback fast path of Windows', 'off by default'],
    sample: ['DEALER', 1],
  },
  zap_enforce_domain: {
    text: [
      'whether clients are rejected when no authenticator decides',
      'off by default; a server needs a ZAP domain for it',
    ],
    sample: ['DEALER', 1],
  },
  gssapi_principal_nametype: {
    text: [
      'the name type of the GSSAPI principal',
      '0 host-based (the default), 1 user name, 2 Kerberos principal',
    ],
    sample: ['DEALER', 1],
  },
  gssapi_service_principal_nametype: {
    text: [
      'the name type of the GSSAPI service principal',
      '0 host-based (the default), 1 user name, 2 Kerberos principal',
    ],
    sample: ['DEALER', 1],
  },
  bindtodevice: {
    text: [
      'the network device that the socket is tied to',
      'its name, empty by default; the system may require a privilege',
    ],
    sample: ['DEALER', 'lo'],
  },
  heartbeat_ivl: {
    text: ['how often ZMTP pings are sent', 'milliseconds; 0 (the default) means never'],
    sample: ['DEALER', 2000],
  },
  heartbeat_ttl: {
    text: [
      'how long the peer may wait for the next ping',
      'milliseconds in steps of 100, which libzmq rounds down to; 0 (the default) means no limit',
    ],
    sample: ['DEALER', 4000],
  },
  heartbeat_timeout: {
    text: [
      'how long to wait for the reply to a ping',
      'milliseconds; 0 means no limit, -1 (the default) is the interval of the pings',
    ],
    sample: ['DEALER', 6000],
  },
  use_fd: {
    text: [
      'the listening socket of the system that `bind` uses instead of making one',
      'a file descriptor, which libzmq closes; -1 (the default) means none',
    ],
    sample: ['REQ', 3],
  },
  xpub_manual: {
    text: ['whether subscriptions of an XPUB are left to the program', 'off by default'],
    sample: ['XPUB', 1],
  },
  xpub_welcome_msg: {
    text: [
      'the message that each new subscriber receives first',
      'text or bytes, copied; empty (the default) means none',
    ],
    sample: ['XPUB', 'welcome'],
  },
  stream_notify: {
    text: ['whether connecting and disconnecting is received as an empty message', 'on by default'],
    sample: ['STREAM', 1],
  },
  invert_matching: {
    text: [
      'whether messages go to subscribers whose subscription does not match',
      'off by default; to be set at both ends',
    ],
    sample: ['XPUB', 1],
  },
  xpub_verboser: {
    text: ['whether an XPUB receives repeated subscriptions and unsubscriptions, too', 'off by default'],
    sample: ['XPUB', 1],
  },
  connect_timeout: {
    text: ['how long connecting may take', 'milliseconds; 0 (the default) leaves it to the system'],
    sample: ['DEALER', 200],
  },
  tcp_maxrt: {
    text: [
      'how long TCP may go without an acknowledgement',
      'milliseconds; 0 (the default) leaves it to the system',
    ],
    sample: ['DEALER', 200],
  },
  thread_safe: {
    text: ['whether several threads may use the socket', '1 for some draft types, else 0'],
    sample: ['DEALER'],
  },
  multicast_maxtpdu: {
    text: ['the size of a multicast packet', 'bytes, 1500 by default'],
    sample: ['DEALER', 1400],
  },
  vmci_buffer_size: {
    text: ['the size of the buffer of VMCI', 'bytes, 65536 by default'],
    sample: ['DEALER', 65536],
  },
  vmci_buffer_min_size: {
    text: ['the minimum size of the buffer of VMCI', 'bytes, 128 by default'],
    sample: ['DEALER', 128],
  },
  vmci_buffer_max_size: {
    text: ['the maximum size of the buffer of VMCI', 'bytes, 262144 by default'],
    sample: ['DEALER', 262144],
  },
  vmci_connect_timeout: {
    text: ['how long connecting by VMCI may take', 'milliseconds; -1 (the default) leaves it to the system'],
    sample: ['DEALER', 100],
  },
  tos: {
    text: [
      "the type of service of the socket's packets (IP_TOS)",
      'the number that goes into the packets, 0 by default',
    ],
    sample: ['DEALER', 1],
  },
  router_handover: {
    text: [
      'whether a new peer takes over the routing id of an older one',
      'off by default: the new one is ignored',
    ],
    sample: ['ROUTER', 1],
  },
  connect_rid: {
    text: [
      'the routing id of the peer that is connected to next',
      'text or bytes, copied; not beginning with a zero byte, each id once, and none that ' +
        'a peer has (`EADDRINUSE`); not in the middle of a message',
    ],
    sample: ['ROUTER', 'ABCD'],
  },
  handshake_ivl: {
    text: ['how long a handshake may take', 'milliseconds, 30000 by default; 0 means no limit'],
    sample: ['DEALER', 200],
  },
  socks_proxy: {
    text: [
      'the SOCKS5 proxy that TCP connects through',
      '`host:port`, empty by default. It and the endpoints after it have to be reachable: libzmq 4.3.4 aborts the process when they are not',
    ],
    sample: ['DEALER', '127.0.0.1'],
  },
  xpub_nodrop: {
    text: ['whether sending fails or blocks at the high-water mark', 'off by default: messages are dropped'],
    sample: ['XPUB', 1],
  },
  router_mandatory: {
    text: [
      'whether sending to an unknown peer fails with `EHOSTUNREACH`',
      'off by default: the message is dropped',
    ],
    sample: ['ROUTER', 1],
  },
  probe_router: {
    text: ['whether each new peer is sent an empty message', 'off by default'],
    sample: ['DEALER', 1],
  },
  req_relaxed: {
    text: ['whether a REQ may send again before it has received', 'off by default'],
    sample: ['REQ', 1],
  },
  req_correlate: {
    text: ['whether a REQ drops replies to earlier requests', 'off by default'],
    sample: ['REQ', 1],
  },
  conflate: {
    text: [
      'whether only the last message is kept',
      'off by default; before `bind` or `connect`, without frames',
    ],
    sample: ['PUSH', 1],
  },
  zap_domain: {
    text: ['the ZAP domain that is passed to the authenticator', 'a string, empty by default'],
    sample: ['SUB', 'global'],
  },
  mechanism: {
    text: ['how peers are authenticated', '`zmq.NULL`, `zmq.PLAIN`, `zmq.CURVE` or `zmq.GSSAPI`'],
    sample: ['SUB'],
  },
  plain_server: {
    text: ['whether this socket checks names and passwords (PLAIN)', 'off by default'],
    sample: ['PUB', 1],
  },
  plain_username: {
    text: ['the user name for PLAIN', 'a string, empty by default; setting it makes this socket a client'],
    sample: ['SUB', 'user'],
  },
  plain_password: {
    text: ['the password for PLAIN', 'a string, empty by default; setting it makes this socket a client'],
    sample: ['SUB', 'secret'],
  },
  curve_server: { text: ['whether this socket is a CURVE server', 'off by default'], sample: ['DEALER', 1] },
  curve_publickey: {
    text: ["this socket's public CURVE key", '40 characters of Z85'],
    sample: ['DEALER', '0123456789012345678901234567890123456789'],
  },
  curve_secretkey: {
    text: ["this socket's secret CURVE key", '40 characters of Z85'],
    sample: ['DEALER', '0123456789012345678901234567890123456789'],
  },
  curve_serverkey: {
    text: ["the server's public CURVE key", '40 characters of Z85; setting it makes this socket a client'],
    sample: ['DEALER', '0123456789012345678901234567890123456789'],
  },
  gssapi_server: {
    text: ['whether this socket is a GSSAPI server', 'off by default'],
    sample: ['DEALER', 1],
  },
  gssapi_plaintext: {
    text: ['whether GSSAPI only authenticates', 'off by default: it encrypts, too'],
    sample: ['DEALER', 1],
  },
  gssapi_principal: {
    text: ['the principal of this socket for GSSAPI', 'a string, empty by default'],
    sample: ['DEALER', 'principal'],
  },
  gssapi_service_principal: {
    text: ['the principal of the server for GSSAPI', 'a string, empty by default'],
    sample: ['DEALER', 'service'],
  },
  ipv6: { text: ['whether IPv6 is used besides IPv4', 'off by default'], sample: ['SUB', 1] },
  immediate: {
    text: [
      'whether messages wait for completed connections only',
      'off by default: they go to every endpoint',
    ],
    sample: ['DEALER', 1],
  },
  sndhwm: {
    text: [
      'the maximum number of messages that wait to be sent to a peer',
      '0 means no limit, 1000 by default',
    ],
    sample: ['PUB', 1],
  },
  rcvhwm: {
    text: [
      'the maximum number of messages that wait to be received from a peer',
      '0 means no limit, 1000 by default',
    ],
    sample: ['SUB', 1],
  },
  maxmsgsize: {
    text: [
      'the size of the largest frame accepted; a peer that sends more is disconnected',
      'bytes, also with CURVE; -1 (the default) means no limit; the handshake must fit in',
    ],
    sample: ['SUB', 100000],
  },
  multicast_hops: {
    text: ['how many routers a multicast packet may pass', '1 (the local network) by default'],
    sample: ['SUB', 1],
  },
  xpub_verbose: {
    text: ['whether an XPUB receives repeated subscriptions, too', 'off by default'],
    sample: ['XPUB', 1],
  },
  tcp_keepalive: {
    text: ['whether TCP probes idle connections', '1 yes, 0 no, -1 (the default) leaves it to the system'],
    sample: ['SUB', 1],
  },
  tcp_keepalive_idle: {
    text: [
      'how long a connection is idle before TCP probes it',
      'seconds; -1 (the default) leaves it to the system',
    ],
    sample: ['SUB', 1],
  },
  tcp_keepalive_cnt: {
    text: ['how many TCP probes may go unanswered', 'times; -1 (the default) leaves it to the system'],
    sample: ['SUB', 1],
  },
  tcp_keepalive_intvl: {
    text: ['the interval between TCP probes', 'seconds; -1 (the default) leaves it to the system'],
    sample: ['SUB', 1],
  },
  tcp_accept_filter: {
    text: [
      'the addresses from which connections are accepted',
      'an address or `address/bits` of IPv4 or IPv6; each call adds one, and without any all are',
    ],
    sample: ['SUB', '127.0.0.1'],
  },
  last_endpoint: {
    text: ['the endpoint that was bound or connected last, with its real port', 'a string, empty by default'],
    sample: ['SUB'],
  },
  router_raw: {
    text: ['whether a ROUTER speaks plain TCP', 'off by default; before `bind` or `connect`'],
    sample: ['ROUTER', 1],
  },
  ipv4only: {
    text: ['whether IPv4 only is used', 'on by default; the contrary of `ipv6`'],
    sample: ['SUB', 1],
  },
  delay_attach_on_connect: {
    text: [
      'whether messages wait for completed connections only',
      'off by default; the old name of `immediate`',
    ],
    sample: ['PUB', 1],
  },
  hwm: {
    text: [
      'both high-water marks, `sndhwm` and `rcvhwm`',
      'messages; 0 means no limit. Reading it returns `sndhwm`',
    ],
    sample: ['SUB', 1],
  },
  swap: { text: ['the size of the swap file of libzmq 2', 'libzmq 4 has none'], sample: ['SUB'] },
  affinity: {
    text: [
      'which I/O threads of the context serve the connections',
      'a bit for each thread; 0 (the default) means any',
    ],
    sample: ['SUB', 1],
  },
  identity: {
    text: [
      'the routing id by which a ROUTER knows this socket',
      'text or, when set, bytes, not beginning with a zero byte; before `connect`; empty by default',
    ],
    sample: ['DEALER', 'sample'],
  },
  rate: { text: ['the rate of multicast', 'kilobits per second, 100 by default'], sample: ['SUB', 1] },
  recovery_ivl: {
    text: [
      'how long a multicast receiver may be away without losing messages',
      'milliseconds, 10000 by default',
    ],
    sample: ['SUB', 1],
  },
  recovery_ivl_msec: {
    text: ['the multicast recovery interval of libzmq 2', 'libzmq 4 has `recovery_ivl` only'],
    sample: ['SUB'],
  },
  mcast_loop: {
    text: ['the multicast loop-back of libzmq 2', 'libzmq 4 has `multicast_loop`'],
    sample: ['SUB'],
  },
  rcvtimeo: {
    text: ['how long receiving waits', 'milliseconds; 0 not at all, -1 (the default) indefinitely'],
    sample: ['SUB', 200],
  },
  sndtimeo: {
    text: ['how long sending waits', 'milliseconds; 0 not at all, -1 (the default) indefinitely'],
    sample: ['SUB', 200],
  },
  sndbuf: {
    text: [
      "the size of the system's send buffer",
      `bytes; -1 (the default) leaves it to the system, ${LATER_CONNECTIONS_NOTE}`,
    ],
    sample: ['SUB', 1],
  },
  rcvbuf: {
    text: [
      "the size of the system's receive buffer",
      `bytes; -1 (the default) leaves it to the system, ${LATER_CONNECTIONS_NOTE}`,
    ],
    sample: ['SUB', 1],
  },
  linger: {
    text: [
      'how long messages may wait to be sent after closing',
      'milliseconds; 0 drops them, -1 means no limit',
    ],
    sample: ['SUB', 1],
  },
  reconnect_ivl: {
    text: ['how long to wait before connecting again', 'milliseconds, 100 by default; -1 is never again'],
    sample: ['SUB', 1],
  },
  reconnect_ivl_max: {
    text: [
      'the maximum reconnect delay, up to which the delay doubles',
      'milliseconds; 0 (the default) does not grow',
    ],
    sample: ['SUB', 1],
  },
  backlog: {
    text: ['how many connections may wait to be accepted', `100 by default, ${LATER_CONNECTIONS_NOTE}`],
    sample: ['SUB', 1],
  },
  subscribe: {
    text: [
      '',
      'text or bytes, copied; empty is every message. Each subscription must be removed separately',
      'Subscribes to messages that begin with a prefix',
    ],
    sample: ['SUB', 'topic'],
  },
  unsubscribe: {
    text: ['', 'text or bytes, as they were subscribed', 'Ends a subscription'],
    sample: ['SUB', 'topic'],
  },
  type: { text: ['the type of the socket', '`zmq.PUSH`, `zmq.PULL`, …'], sample: ['SUB'] },
  rcvmore: { text: ['whether more frames follow the one received last', '1 or 0'], sample: ['SUB'] },
  fd: {
    text: [
      'the file descriptor that signals when `events` changes',
      "to be watched for reading, never read; libzmq's own",
    ],
    sample: ['SUB'],
  },
  events: {
    text: ['what can be done without waiting', 'a sum of `zmq.POLLIN` (1) and `zmq.POLLOUT` (2)'],
    sample: ['SUB'],
  },
}
