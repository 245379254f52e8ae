/**
 * Calls between Node.js and Python, in the protocol of Pyro5: `@czmq/remote/pyro`.
 *
 * @packageDocumentation
 */
export type { PyroCallbackOptions } from './pyro/callbacks.ts'
export { PyroClient, type PyroClientOptions, type PyroNameserver, type PyroTags } from './pyro/client.ts'
export { PyroGateway, type PyroGatewayOptions } from './pyro/gateway.ts'
export { float, kwargs, tuple } from './pyro/values/python.ts'
