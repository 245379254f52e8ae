/**
 * The sink collects the results. When all have arrived, or after a timeout, it lists any missing tasks and
 * publishes a kill signal that stops the workers.
 *
 *     node examples/pipeline-kill/sink.ts [PATIENCE-IN-MILLISECONDS [RESULTS CONTROL]]
 *
 * Exit code: 0 if all results arrived, otherwise 1.
 */
import { CzmqError, Pull, XPublisher } from 'czmq'

const [idleTimeout = '5000', resultsAt = 'tcp://127.0.0.1:5562', controlAt = 'tcp://127.0.0.1:5563'] =
  process.argv.slice(2)
const results = new Pull()
const control = new XPublisher()
/** The total number of tasks, once the ventilator has reported it. */
let expected = Number.POSITIVE_INFINITY
/** Maps each completed task to the name of its worker. */
const done = new Map<number, string>()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => results.close())
console.log(`sink: results at ${await results.bind(resultsAt)}`)
console.log(`sink: control at ${await control.bind(controlAt)}`)

await collect()
report()
await publishKill()

async function collect(): Promise<void> {
  // The first message has no timeout, so that there is time to start the other programs
  let timeout = -1
  while (done.size < expected && !results.closed) {
    try {
      handleMessage((await results.receive({ timeout })).map(String))
      timeout = Number(idleTimeout)
    } catch (error) {
      if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
      return
    }
  }
}

function handleMessage([kind, number, worker = '']: string[]): void {
  if (kind === 'expect') expected = Number(number)
  else done.set(Number(number), worker)
}

function report(): void {
  const shares = new Map<string, number>()
  for (const worker of done.values()) shares.set(worker, (shares.get(worker) ?? 0) + 1)
  for (const [worker, share] of shares) console.log(`sink: ${share} by ${worker}`)
  const all = Number.isFinite(expected) ? Array.from({ length: expected }, (_, index) => index + 1) : []
  const missing = all.filter((task) => !done.has(task))
  const list = Number.isFinite(expected) ? missing.join(' ') || 'none' : 'unknown'
  console.log(`sink: ${done.size} results, missing: ${list}`)
  process.exitCode = list === 'none' && !results.closed ? 0 : 1
}

/**
 * Repeats the kill signal, because workers may still be connecting. Stops when no subscriber is left, or
 * after a timeout.
 */
async function publishKill(): Promise<void> {
  const repeatTimer = setInterval(() => control.trySend('kill'), 100)
  const giveUpTimer = setTimeout(() => control.close(), Number(idleTimeout))
  // XPUB receives a 1 for the first subscription, and a 0 when the last subscriber disconnects. A 0 is
  // outdated if another subscription is queued behind it
  for await (const [request] of control) if (request?.[0] === 0 && !control.readable) break
  clearInterval(repeatTimer)
  clearTimeout(giveUpTimer)
}
