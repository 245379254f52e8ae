// Recognises the environment variables that Kubernetes sets for every Service in a namespace. If a Service is
// named czmq-remote or czmq-remote-http, these variables begin with CZMQ_REMOTE_, like our settings. One of
// them, CZMQ_REMOTE_HTTP_PORT, even has the same name as a setting. The name alone is therefore not enough,
// and the value is checked too.
import { isIP } from 'node:net'

const isAddress = (value: string): boolean => isIP(value) !== 0
const isPort = (value: string): boolean => /^\d+$/.test(value)
const isProtocol = (value: string): boolean => /^(tcp|udp|sctp)$/.test(value)
const isUrl = (value: string): boolean => /^(tcp|udp|sctp):\/\/.+:\d+$/.test(value)

/** The name suffixes of Kubernetes' variables, each with a test for the value. */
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
