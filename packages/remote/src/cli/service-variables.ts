// Kubernetes sets environment variables for every Service in a namespace. For a Service named czmq-remote or
// czmq-remote-http, they begin with CZMQ_REMOTE_, as our settings do. CZMQ_REMOTE_HTTP_PORT is even the name
// of a setting. So Kubernetes' variables are recognised by their values as well as their names.
import { isIP } from 'node:net'

const isAddress = (value: string): boolean => isIP(value) !== 0
const isPort = (value: string): boolean => /^\d+$/.test(value)
const isProtocol = (value: string): boolean => /^(tcp|udp|sctp)$/.test(value)
const isUrl = (value: string): boolean => /^(tcp|udp|sctp):\/\/.+:\d+$/.test(value)

/** The suffixes of these variables, each with a test for its value. */
const VARIABLE_FORMS: readonly (readonly [RegExp, (value: string) => boolean])[] = [
  [/_SERVICE_HOST$/, isAddress],
  [/_SERVICE_PORT(_\w+)?$/, isPort],
  [/_PORT(_\d+_(TCP|UDP|SCTP))?$/, isUrl],
  [/_PORT_\d+_(TCP|UDP|SCTP)_PROTO$/, isProtocol],
  [/_PORT_\d+_(TCP|UDP|SCTP)_PORT$/, isPort],
  [/_PORT_\d+_(TCP|UDP|SCTP)_ADDR$/, isAddress],
]

/** Whether Kubernetes has set this variable for a Service. */
export function isKubernetesVariable(name: string, value: string): boolean {
  return VARIABLE_FORMS.some(([form, isValue]) => form.test(name) && isValue(value))
}
