/**
 * The HTTP gateway for services: `@czmq/remote/http`.
 *
 * @packageDocumentation
 */
export { HttpGateway, type HttpGatewayOptions } from './http/gateway.ts'
export type { GuardOptions } from './http/guard.ts'
