import { ConfigurationError } from '../common/errors.ts'

/** A parsed URI. */
export type ParsedUri = AddressUri | NameUri

/** A URI with an address, such as `com.foo.stock@tcp://10.0.0.2:2013`. */
export interface AddressUri {
  readonly interface: string
  readonly address: string
}

/**
 * A URI that needs a lookup: `name:com.foo.stock`, `com.foo.stock@name:/com/foo/stock/1`, `meta:fast,gpu` or
 * `com.foo.stock@meta:fast,gpu`.
 */
export interface NameUri {
  /** Undefined if the interface follows from the services that are found. */
  readonly interface: string | undefined
  /** The name of an interface or a service. */
  readonly name: string | undefined
  readonly tags: readonly string[]
  /** The nameservers to ask instead of the client's own. */
  readonly nameservers: readonly string[]
}

const ADDRESS_URI = /^([^@:]+)@((?:tcp|ipc|inproc):\/\/.+)$/s
const NAME_URI = /^(?:([^@:]+)@)?(name|meta):([^@]+)(?:@(.+))?$/s

/**
 * Parses a URI of the form `interface@address`, `name:interface` or `meta:tag,tag`.
 *
 * @throws {@link ConfigurationError} for an invalid URI.
 */
export function parseUri(uri: string): ParsedUri {
  const [, at, address] = ADDRESS_URI.exec(uri) ?? []
  if (at !== undefined && address !== undefined) return { interface: at, address }
  const [, name, kind, value = '', nameservers] = NAME_URI.exec(uri) ?? []
  if (kind === undefined)
    throw new ConfigurationError(
      `'${uri}' is not a valid URI. Write interface@address, name:interface or meta:tag,tag`,
    )
  const texts = value.split(',').map((each) => decodeComponent(each, uri))
  if (kind === 'name' && texts.length > 1) throw new ConfigurationError(`'${uri}' has more than one name`)
  return {
    interface: name,
    name: kind === 'name' ? texts[0] : undefined,
    tags: kind === 'meta' ? texts : [],
    nameservers: nameservers?.split(/,(?=lan|\w+:\/\/)/) ?? [],
  }
}

function decodeComponent(text: string, uri: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw new ConfigurationError(`'${uri}' has an invalid percent-escape. Write a literal % as %25`)
  }
}

/** Escapes the characters that have a meaning in a URI. */
const encodeComponent = (text: string): string => text.replace(/[%@,]/g, encodeURIComponent)

/** Returns the URI of an interface at an address. */
export function formatAddressUri(name: string, endpoint: string, key: string | undefined): string {
  return `${name}@${endpoint}${key === undefined ? '' : `#${key}`}`
}

/** Returns the URI of an interface that is located by name. */
export function formatNameUri(
  name: string,
  { service, tags = [] }: { service?: string | undefined; tags?: readonly string[] | undefined },
  nameservers: readonly string[],
): string {
  const at = nameservers.length === 0 ? '' : `@${nameservers.join(',')}`
  if (service !== undefined) return `${name}@name:${encodeComponent(service)}${at}`
  return tags.length === 0 ? `name:${name}${at}` : `${name}@meta:${tags.map(encodeComponent).join(',')}${at}`
}

/** Returns the addresses that a client of this URI connects to first: the service's, or the nameservers'. */
export function getUriAddresses(uri: string): readonly string[] {
  const place = parseUri(uri)
  return 'address' in place ? [place.address] : place.nameservers
}

/** Whether a URI is one of Pyro's, which only `@czmq/remote/pyro` understands. */
export function isPyroUri(uri: string): boolean {
  return /^PYRO(?:NAME|META)?:/i.test(uri)
}
