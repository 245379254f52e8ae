/** The endpoint to which libzmq sends authentication requests in every context (ZAP, RFC 27). */
export const ZAP_ENDPOINT = 'inproc://zeromq.zap.01'
