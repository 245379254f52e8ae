import { Authenticator, Context, zgossip, zproxy } from 'czmq'
import { median, table } from './measure.ts'

const COUNT = 20
const MEGABYTE = 1 << 20

/** Measures the start time and memory of the worker threads of `zproxy`, `zgossip` and authentication. */
export function agents(): string {
  const first = authenticated(new Context())
  const later = Array.from({ length: COUNT }, () => authenticated(new Context()))
  return table(
    ['agent', 'milliseconds to start, median', 'slowest', 'MiB each'],
    [
      started('`zproxy.new`', zproxy.new),
      started('`zgossip.new`', zgossip.new),
      [
        'the first `new Authenticator`',
        first.time.toFixed(1),
        first.time.toFixed(1),
        megabytes(first.memory),
      ],
      row('a later one', later),
    ],
  )
}

interface Cost {
  time: number
  memory: number
}

function cost(start: () => unknown): Cost {
  const [memory, began] = [process.memoryUsage.rss(), performance.now()]
  start()
  return { time: performance.now() - began, memory: process.memoryUsage.rss() - memory }
}

function authenticated(context: Context): Cost {
  // Start the context now, so that its start is not measured
  context.handle
  const found = cost(() => new Authenticator({ context }))
  context.close()
  return found
}

function started(name: string, start: () => Disposable): string[] {
  start()[Symbol.dispose]()
  const running: Disposable[] = []
  const costs = Array.from({ length: COUNT }, () => cost(() => running.push(start())))
  for (const each of running) each[Symbol.dispose]()
  return row(name, costs)
}

/** Reports the mean memory, not the median, because the system allocates memory in large blocks. */
function row(name: string, costs: readonly Cost[]): string[] {
  const times = costs.map(({ time }) => time)
  const memory = costs.reduce((sum, each) => sum + each.memory, 0) / costs.length
  return [name, median(times).toFixed(1), Math.max(...times).toFixed(1), megabytes(memory)]
}

function megabytes(bytes: number): string {
  return (bytes / MEGABYTE).toFixed(1)
}
