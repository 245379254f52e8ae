/**
 * A durable task queue for engines. NATS JetStream stores the tasks and results, so they outlive the program.
 *
 * @packageDocumentation
 */
export type { BatchOptions, FetchOptions, QueueOptions, ServeOptions } from './jetstream/options.ts'
export type { SettledItem } from './jetstream/outcome-buffer.ts'
export { JetStreamQueue } from './jetstream/queue.ts'
