import type { OptionName } from '../../../src/raw/io/socket-options.ts'

/** What an option is, as a noun phrase, and what its values mean. A third text replaces "Sets" and the phrase. */
export type Description = readonly [what: string, values: string, setter?: string]

const BEFORE = 'for connections made afterwards'

export const descriptions: Readonly<Record<OptionName, Description>> = {
  priority: [
    "the priority of the socket's packets (SO_PRIORITY)",
    '0 is the lowest, and the default; more than 6 needs a privilege',
  ],
  reconnect_stop: [
    'when not to connect again',
    'a sum of `zmq.RECONNECT_STOP_…`: 1 when refused, 2 when the handshake failed; 0 (the default) means never',
  ],
  only_first_subscribe: [
    'whether only the first frame of a message subscribes',
    'off by default: each frame that begins with a byte 1 or 0 subscribes or unsubscribes',
  ],
  hello_msg: ['the message that each new peer is sent first', 'the bytes of one frame; none by default'],
  disconnect_msg: ['the message received when a peer disconnects', 'the bytes of one frame; none by default'],
  wss_trust_system: ['whether `wss://` trusts the certificates of the system', 'off by default'],
  wss_hostname: ["the host name that the server's certificate of `wss://` must have", 'text'],
  wss_trust_pem: ['the certificates that `wss://` trusts', 'text in PEM format'],
  wss_cert_pem: ['the certificate of a server of `wss://`', 'text in PEM format'],
  wss_key_pem: ['the private key of a server of `wss://`', 'text in PEM format'],
  out_batch_size: ['how much is sent to the system at once', 'bytes, 8192 by default'],
  in_batch_size: ['how much is received from the system at once', 'bytes, 8192 by default'],
  socks_password: ['the password for the SOCKS proxy', 'a string, empty by default'],
  socks_username: [
    'the user name for the SOCKS proxy',
    'text; empty (the default) is without authentication',
  ],
  xpub_manual_last_value: [
    'whether a manual XPUB sends what is sent next to the newest subscriber only',
    'off by default; switches `xpub_manual` on',
  ],
  router_notify: [
    'which connects and disconnects of peers are received as empty messages with their routing id',
    'a sum of 1 (`zmq.NOTIFY_CONNECT`) and 2 (`zmq.NOTIFY_DISCONNECT`); 0 by default',
  ],
  multicast_loop: ['whether what is sent by multicast reaches this machine, too', 'on by default'],
  metadata: [
    'a property that is sent to peers in the handshake',
    'text like `X-key:value`; once for each property',
  ],
  loopback_fastpath: [
    'whether TCP within the machine uses the loopback fast path of Windows',
    'off by default',
  ],
  zap_enforce_domain: [
    'whether clients are rejected when no authenticator decides',
    'off by default; a server needs a ZAP domain for it',
  ],
  gssapi_principal_nametype: [
    'the name type of the GSSAPI principal',
    '0 host-based (the default), 1 user name, 2 Kerberos principal',
  ],
  gssapi_service_principal_nametype: [
    'the name type of the GSSAPI service principal',
    '0 host-based (the default), 1 user name, 2 Kerberos principal',
  ],
  bindtodevice: [
    'the network device that the socket is tied to',
    'its name, empty by default; the system may require a privilege',
  ],
  heartbeat_ivl: ['how often ZMTP pings are sent', 'milliseconds; 0 (the default) means never'],
  heartbeat_ttl: [
    'how long the peer may wait for the next ping',
    'milliseconds in steps of 100, which libzmq rounds down to; 0 (the default) means no limit',
  ],
  heartbeat_timeout: [
    'how long to wait for the reply to a ping',
    'milliseconds; 0 means no limit, -1 (the default) is the interval of the pings',
  ],
  use_fd: [
    'the listening socket of the system that `bind` uses instead of making one',
    'a file descriptor, which libzmq closes; -1 (the default) means none',
  ],
  xpub_manual: ['whether subscriptions of an XPUB are left to the program', 'off by default'],
  xpub_welcome_msg: [
    'the message that each new subscriber receives first',
    'text or bytes, copied; empty (the default) means none',
  ],
  stream_notify: ['whether connecting and disconnecting is received as an empty message', 'on by default'],
  invert_matching: [
    'whether messages go to subscribers whose subscription does not match',
    'off by default; to be set at both ends',
  ],
  xpub_verboser: [
    'whether an XPUB receives repeated subscriptions and unsubscriptions, too',
    'off by default',
  ],
  connect_timeout: ['how long connecting may take', 'milliseconds; 0 (the default) leaves it to the system'],
  tcp_maxrt: [
    'how long TCP may go without an acknowledgement',
    'milliseconds; 0 (the default) leaves it to the system',
  ],
  thread_safe: ['whether several threads may use the socket', '1 for some draft types, else 0'],
  multicast_maxtpdu: ['the size of a multicast packet', 'bytes, 1500 by default'],
  vmci_buffer_size: ['the size of the buffer of VMCI', 'bytes, 65536 by default'],
  vmci_buffer_min_size: ['the minimum size of the buffer of VMCI', 'bytes, 128 by default'],
  vmci_buffer_max_size: ['the maximum size of the buffer of VMCI', 'bytes, 262144 by default'],
  vmci_connect_timeout: [
    'how long connecting by VMCI may take',
    'milliseconds; -1 (the default) leaves it to the system',
  ],
  tos: [
    "the type of service of the socket's packets (IP_TOS)",
    'the number that goes into the packets, 0 by default',
  ],
  router_handover: [
    'whether a new peer takes over the routing id of an older one',
    'off by default: the new one is ignored',
  ],
  connect_rid: [
    'the routing id of the peer that is connected to next',
    'text or bytes, copied; not beginning with a zero byte, each id once, and none that ' +
      'a peer has (`EADDRINUSE`); not in the middle of a message',
  ],
  handshake_ivl: ['how long a handshake may take', 'milliseconds, 30000 by default; 0 means no limit'],
  socks_proxy: [
    'the SOCKS5 proxy that TCP connects through',
    '`host:port`, empty by default. It and the endpoints after it have to be reachable: libzmq 4.3.4 aborts the process when they are not',
  ],
  xpub_nodrop: [
    'whether sending fails or blocks at the high-water mark',
    'off by default: messages are dropped',
  ],
  router_mandatory: [
    'whether sending to an unknown peer fails with `EHOSTUNREACH`',
    'off by default: the message is dropped',
  ],
  probe_router: ['whether each new peer is sent an empty message', 'off by default'],
  req_relaxed: ['whether a REQ may send again before it has received', 'off by default'],
  req_correlate: ['whether a REQ drops replies to earlier requests', 'off by default'],
  conflate: [
    'whether only the last message is kept',
    'off by default; before `bind` or `connect`, without frames',
  ],
  zap_domain: ['the ZAP domain that is passed to the authenticator', 'a string, empty by default'],
  mechanism: ['how peers are authenticated', '`zmq.NULL`, `zmq.PLAIN`, `zmq.CURVE` or `zmq.GSSAPI`'],
  plain_server: ['whether this socket checks names and passwords (PLAIN)', 'off by default'],
  plain_username: [
    'the user name for PLAIN',
    'a string, empty by default; setting it makes this socket a client',
  ],
  plain_password: [
    'the password for PLAIN',
    'a string, empty by default; setting it makes this socket a client',
  ],
  curve_server: ['whether this socket is a CURVE server', 'off by default'],
  curve_publickey: ["this socket's public CURVE key", '40 characters of Z85'],
  curve_secretkey: ["this socket's secret CURVE key", '40 characters of Z85'],
  curve_serverkey: [
    "the server's public CURVE key",
    '40 characters of Z85; setting it makes this socket a client',
  ],
  gssapi_server: ['whether this socket is a GSSAPI server', 'off by default'],
  gssapi_plaintext: ['whether GSSAPI only authenticates', 'off by default: it encrypts, too'],
  gssapi_principal: ['the principal of this socket for GSSAPI', 'a string, empty by default'],
  gssapi_service_principal: ['the principal of the server for GSSAPI', 'a string, empty by default'],
  ipv6: ['whether IPv6 is used besides IPv4', 'off by default'],
  immediate: [
    'whether messages wait for completed connections only',
    'off by default: they go to every endpoint',
  ],
  sndhwm: [
    'the maximum number of messages that wait to be sent to a peer',
    '0 means no limit, 1000 by default',
  ],
  rcvhwm: [
    'the maximum number of messages that wait to be received from a peer',
    '0 means no limit, 1000 by default',
  ],
  maxmsgsize: [
    'the size of the largest frame accepted; a peer that sends more is disconnected',
    'bytes, also with CURVE; -1 (the default) means no limit; the handshake must fit in',
  ],
  multicast_hops: ['how many routers a multicast packet may pass', '1 (the local network) by default'],
  xpub_verbose: ['whether an XPUB receives repeated subscriptions, too', 'off by default'],
  tcp_keepalive: [
    'whether TCP probes idle connections',
    '1 yes, 0 no, -1 (the default) leaves it to the system',
  ],
  tcp_keepalive_idle: [
    'how long a connection is idle before TCP probes it',
    'seconds; -1 (the default) leaves it to the system',
  ],
  tcp_keepalive_cnt: [
    'how many TCP probes may go unanswered',
    'times; -1 (the default) leaves it to the system',
  ],
  tcp_keepalive_intvl: [
    'the interval between TCP probes',
    'seconds; -1 (the default) leaves it to the system',
  ],
  tcp_accept_filter: [
    'the addresses from which connections are accepted',
    'an address or `address/bits` of IPv4 or IPv6; each call adds one, and without any all are',
  ],
  last_endpoint: [
    'the endpoint that was bound or connected last, with its real port',
    'a string, empty by default',
  ],
  router_raw: ['whether a ROUTER speaks plain TCP', 'off by default; before `bind` or `connect`'],
  ipv4only: ['whether IPv4 only is used', 'on by default; the contrary of `ipv6`'],
  delay_attach_on_connect: [
    'whether messages wait for completed connections only',
    'off by default; the old name of `immediate`',
  ],
  hwm: [
    'both high-water marks, `sndhwm` and `rcvhwm`',
    'messages; 0 means no limit. Reading it returns `sndhwm`',
  ],
  swap: ['the size of the swap file of libzmq 2', 'libzmq 4 has none'],
  affinity: [
    'which I/O threads of the context serve the connections',
    'a bit for each thread; 0 (the default) means any',
  ],
  identity: [
    'the routing id by which a ROUTER knows this socket',
    'text or, when set, bytes, not beginning with a zero byte; before `connect`; empty by default',
  ],
  rate: ['the rate of multicast', 'kilobits per second, 100 by default'],
  recovery_ivl: [
    'how long a multicast receiver may be away without losing messages',
    'milliseconds, 10000 by default',
  ],
  recovery_ivl_msec: ['the multicast recovery interval of libzmq 2', 'libzmq 4 has `recovery_ivl` only'],
  mcast_loop: ['the multicast loop-back of libzmq 2', 'libzmq 4 has `multicast_loop`'],
  rcvtimeo: ['how long receiving waits', 'milliseconds; 0 not at all, -1 (the default) indefinitely'],
  sndtimeo: ['how long sending waits', 'milliseconds; 0 not at all, -1 (the default) indefinitely'],
  sndbuf: [
    "the size of the system's send buffer",
    `bytes; -1 (the default) leaves it to the system, ${BEFORE}`,
  ],
  rcvbuf: [
    "the size of the system's receive buffer",
    `bytes; -1 (the default) leaves it to the system, ${BEFORE}`,
  ],
  linger: [
    'how long messages may wait to be sent after closing',
    'milliseconds; 0 drops them, -1 means no limit',
  ],
  reconnect_ivl: [
    'how long to wait before connecting again',
    'milliseconds, 100 by default; -1 is never again',
  ],
  reconnect_ivl_max: [
    'the maximum reconnect delay, up to which the delay doubles',
    'milliseconds; 0 (the default) does not grow',
  ],
  backlog: ['how many connections may wait to be accepted', `100 by default, ${BEFORE}`],
  subscribe: [
    '',
    'text or bytes, copied; empty is every message. Each subscription must be removed separately',
    'Subscribes to messages that begin with a prefix',
  ],
  unsubscribe: ['', 'text or bytes, as they were subscribed', 'Ends a subscription'],
  type: ['the type of the socket', '`zmq.PUSH`, `zmq.PULL`, …'],
  rcvmore: ['whether more frames follow the one received last', '1 or 0'],
  fd: [
    'the file descriptor that signals when `events` changes',
    "to be watched for reading, never read; libzmq's own",
  ],
  events: ['what can be done without waiting', 'a sum of `zmq.POLLIN` (1) and `zmq.POLLOUT` (2)'],
}
