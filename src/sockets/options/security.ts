/** The name type of a GSSAPI principal. */
export type PrincipalNameType = 'hostBased' | 'userName' | 'krb5Principal'

/** Options of authentication and encryption. */
export interface SecurityOptions {
  /**
   * Whether this socket is a PLAIN server, which asks its clients for a user name and a password; `false` by
   * default. If the socket uses another mechanism, assigning `false` leaves that mechanism on.
   *
   * C: `ZMQ_PLAIN_SERVER`
   */
  plainServer: boolean
  /**
   * The user name for PLAIN, at most 255 bytes; `null` (the default) disables PLAIN.
   *
   * C: `ZMQ_PLAIN_USERNAME`
   */
  get plainUsername(): string | null
  /** The setter also accepts bytes. */
  set plainUsername(value: string | Uint8Array | null)
  /**
   * The password for PLAIN, at most 255 bytes; `null` (the default) disables PLAIN.
   *
   * C: `ZMQ_PLAIN_PASSWORD`
   */
  get plainPassword(): string | null
  /** The setter also accepts bytes. */
  set plainPassword(value: string | Uint8Array | null)
  /**
   * Whether this socket is a CURVE server; `false` by default. If the socket uses another mechanism, assigning
   * `false` leaves that mechanism on.
   *
   * C: `ZMQ_CURVE_SERVER`
   */
  curveServer: boolean
  /**
   * This socket's public key, as 40 characters in the text encoding Z85. It is `null` by default, but once you
   * have set a key, you cannot go back to `null`.
   *
   * C: `ZMQ_CURVE_PUBLICKEY`
   */
  get curvePublicKey(): string | null
  /** The setter also accepts bytes. */
  set curvePublicKey(value: string | Uint8Array | null)
  /**
   * This socket's secret key, as 40 characters in the text encoding Z85. It is `null` by default, but once you
   * have set a key, you cannot go back to `null`.
   *
   * C: `ZMQ_CURVE_SECRETKEY`
   */
  get curveSecretKey(): string | null
  /** The setter also accepts bytes. */
  set curveSecretKey(value: string | Uint8Array | null)
  /**
   * For a client, the server's public key, as 40 characters in the text encoding Z85. A client also needs
   * `curvePublicKey` and `curveSecretKey`. Setting this option makes the socket a client, even if it was a
   * server before. It is `null` by default, but once you have set a key, you cannot go back to `null`.
   *
   * C: `ZMQ_CURVE_SERVERKEY`
   */
  get curveServerKey(): string | null
  /** The setter also accepts bytes. */
  set curveServerKey(value: string | Uint8Array | null)
  /**
   * Whether this socket is a GSSAPI (Kerberos) server; `false` by default. If the socket uses another
   * mechanism, assigning `false` leaves that mechanism on.
   *
   * C: `ZMQ_GSSAPI_SERVER`
   */
  gssapiServer: boolean
  /**
   * This socket's Kerberos name, its principal, of up to 255 bytes. It is `null` by default, but once you have
   * set a name, you cannot go back to `null`.
   *
   * C: `ZMQ_GSSAPI_PRINCIPAL`
   */
  get gssapiPrincipal(): string | null
  /** The setter also accepts bytes. */
  set gssapiPrincipal(value: string | Uint8Array | null)
  /**
   * For a client, the server's Kerberos principal, of up to 255 bytes. It is `null` by default, but once you
   * have set a name, you cannot go back to `null`.
   *
   * C: `ZMQ_GSSAPI_SERVICE_PRINCIPAL`
   */
  get gssapiServicePrincipal(): string | null
  /** The setter also accepts bytes. */
  set gssapiServicePrincipal(value: string | Uint8Array | null)
  /**
   * Whether GSSAPI only authenticates; with `false` (the default), it also encrypts.
   *
   * C: `ZMQ_GSSAPI_PLAINTEXT`
   */
  gssapiPlainText: boolean
  /**
   * Which kind of name `gssapiPrincipal` is: `'hostBased'` (the default) for a name such as `service@host`,
   * `'userName'` for a local user's name, or `'krb5Principal'` for a full Kerberos name.
   *
   * C: `ZMQ_GSSAPI_PRINCIPAL_NAMETYPE`
   */
  gssapiPrincipalNameType: PrincipalNameType
  /**
   * The name type of the server's principal; `'hostBased'` by default.
   *
   * C: `ZMQ_GSSAPI_SERVICE_PRINCIPAL_NAMETYPE`
   */
  gssapiServicePrincipalNameType: PrincipalNameType
  /**
   * A name for this socket, of up to 255 bytes. One authenticator checks the clients of all sockets in a
   * context, and tells the sockets apart by this name. A socket with neither a name nor a security mechanism
   * never asks the authenticator, and so would ignore the authenticator's rules for IP addresses. If there
   * are such rules, czmq therefore refuses to bind that socket to a TCP or WebSocket endpoint, with
   * `ENOTSUP`. To avoid the error, give the socket a name, or assign `''` to confirm that it should accept
   * all addresses. The default is `null`, but once you have set a name, you cannot go back to `null`.
   *
   * C: `ZMQ_ZAP_DOMAIN`
   */
  get zapDomain(): string | null
  /** The setter also accepts bytes. */
  set zapDomain(value: string | Uint8Array | null)
  /**
   * Whether the server refuses all clients while its context has no authenticator; `false` by default. With
   * `true`, the server also needs a {@link zapDomain}, or else `bind` and `connect` fail.
   *
   * C: `ZMQ_ZAP_ENFORCE_DOMAIN`
   */
  zapEnforceDomain: boolean
  /**
   * This socket's private key for WSS (WebSockets over TLS, `wss://`), as PEM text; `null` by default. Draft.
   *
   * C: `ZMQ_WSS_KEY_PEM`
   */
  get wssKeyPem(): string | null
  /** The setter also accepts bytes. */
  set wssKeyPem(value: string | Uint8Array | null)
  /**
   * This socket's certificate for WSS: PEM text; `null` by default. Draft.
   *
   * C: `ZMQ_WSS_CERT_PEM`
   */
  get wssCertPem(): string | null
  /** The setter also accepts bytes. */
  set wssCertPem(value: string | Uint8Array | null)
  /**
   * Certificates that are trusted for WSS: PEM text; `null` by default. Draft.
   *
   * C: `ZMQ_WSS_TRUST_PEM`
   */
  get wssTrustPem(): string | null
  /** The setter also accepts bytes. */
  set wssTrustPem(value: string | Uint8Array | null)
  /**
   * The name that the server's certificate must have for WSS, up to 255 bytes; `null` by default. Draft.
   *
   * C: `ZMQ_WSS_HOSTNAME`
   */
  get wssHostname(): string | null
  /** The setter also accepts bytes. */
  set wssHostname(value: string | Uint8Array | null)
  /**
   * Whether WSS trusts the system's certificates; `false` by default. Draft.
   *
   * C: `ZMQ_WSS_TRUST_SYSTEM`
   */
  wssTrustSystem: boolean
}
