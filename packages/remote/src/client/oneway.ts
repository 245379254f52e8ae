import { createMemberDecorator } from '../interface/expose.ts'
import { createOnewayProxy, type Oneway } from './proxy.ts'

/**
 * Makes calls one-way, on either the service or the client.
 *
 * - As a decorator, `@oneway log(line: string)` exposes a one-way method. Callers must still await each
 *   call, but it resolves on delivery, without waiting for the method to run.
 * - As a function, returns a proxy whose calls do not wait for a reply: `oneway(stock).log('opened')`.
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
