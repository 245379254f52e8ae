/** The functions of pyczmq, by module. */
const MODULES = {
  zctx: `shadow shadow_zmq_ctx destroy new set_iothreads set_linger set_pipehwm set_sndhwm set_rcvhwm
    underlying test`,
  zsocket: `destroy new bind unbind connect disconnect poll type_str ipv6 set_ipv6 ipv4only set_ipv4only
    plain_server set_plain_server plain_username set_plain_username plain_password
    set_plain_password curve_server set_curve_server curve_publickey set_curve_publickey
    curve_secretkey set_curve_secretkey curve_serverkey set_curve_serverkey zap_domain
    set_zap_domain type sndhwm set_sndhwm rcvhwm set_rcvhwm affinity set_affinity identity
    set_identity rate set_rate recovery_ivl set_recovery_ivl sndbuf set_sndbuf rcvbuf set_rcvbuf
    linger set_linger reconnect_ivl set_reconnect_ivl reconnect_ivl_max set_reconnect_ivl_max
    backlog set_backlog maxmsgsize set_maxmsgsize multicast_hops set_multicast_hops rcvtimeo
    set_rcvtimeo sndtimeo set_sndtimeo tcp_keepalive set_tcp_keepalive tcp_keepalive_idle
    set_tcp_keepalive_idle tcp_keepalive_cnt set_tcp_keepalive_cnt tcp_keepalive_intvl
    set_tcp_keepalive_intvl tcp_accept_filter set_tcp_accept_filter rcvmore fd events
    last_endpoint set_immediate set_router_raw set_delay_attach_on_connect set_router_mandatory
    set_probe_router set_req_relaxed set_req_correlate set_conflate set_curve_publickey_bin
    set_curve_secretkey_bin set_curve_serverkey_bin set_subscribe set_unsubscribe
    set_xpub_verbose set_hwm`,
  zsockopt: `test`,
  zstr: `recv recv_nowait send sendm sendx recvx test`,
  zframe: `destroy new new_empty recv recv_nowait send size data dup strhex strdup streq more set_more
    eq reset`,
  zmsg: `destroy new recv send size content_size push pop append pushstr addstr popstr wrap unwrap
    remove first next last save load dup`,
  zpoller: `destroy new wait expired terminated test`,
  zloop: `destroy new poller poller_end poller_set_tolerant timer timer_end set_verbose start test`,
  zbeacon: `destroy new hostname set_interval noecho publish silence subscribe unsubscribe socket test`,
  zauth: `destroy new allow deny configure_plain configure_curve set_verbose test`,
  zcert: `destroy new new_from public_key secret_key public_txt secret_txt set_meta meta load save
    save_public apply dup eq`,
  zcertstore: `destroy new lookup insert dump`,
  zmq: `errno version strerror ctx_new ctx_term ctx_shutdown ctx_set ctx_get msg_init msg_init_size
    msg_init_data msg_send msg_recv msg_close msg_move msg_copy msg_data msg_size msg_more
    msg_get msg_set socket close setsockopt getsockopt bind connect unbind disconnect send
    send_const recv socket_monitor sendmsg recvmsg sendiov recviov poll proxy z85_encode
    z85_decode`,
  zsys: `version`,
}

/** The C names of all functions of pyczmq. */
export const PYCZMQ_FUNCTIONS: string[] = Object.entries(MODULES).flatMap(([module, names]) =>
  names.split(/\s+/).map((name) => `${module}_${name}`),
)
