// The tests of queues use the same long or narrow link as their benchmark.

export { type Link, type LinkShape, openLink } from '../../benchmark/engine/link.ts'
