import { createMemberDecorator } from '../interface/expose.ts'
import { createOnewayProxy, type Oneway } from './proxy.ts'

/**
 * Makes calls one-way.
 *
 * - In a service, use it as a decorator: `@oneway log(line: string)` exposes a one-way method. Callers
 *   must still await each call. The promise resolves on delivery, without waiting for the method to
 *   run.
 * - In a client, use it as a function: `oneway(stock).log('opened')`. It returns a proxy whose calls do
 *   not wait for a reply.
 */
export function oneway<This, Args extends unknown[]>(
  value: (this: This, ...args: Args) => unknown,
  context: ClassMethodDecoratorContext<This, (this: This, ...args: Args) => unknown>,
): void
export function oneway(prototype: object, name: string | symbol, descriptor: PropertyDescriptor): void
export function oneway<T extends object>(proxy: T): Oneway<T>
export function oneway(value: object, ...more: unknown[]): unknown {
  return more[0] ? createMemberDecorator({ oneway: true })(value, ...more) : createOnewayProxy(value)
}
