import { Context, Daemon, type Sealed, seal } from '@czmq/remote'

interface Job {
  text: string
  times: number
}

await using worker = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
worker.provide('com.foo.repeat', {
  run: (job: Sealed<Job>) => {
    const { text, times } = job.open()
    return seal(text.repeat(times))
  },
})

// Forwards jobs and results without decoding them
await using inside = new Context()
await using broker = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
broker.provide('com.foo.jobs', {
  run: (kind: string, job: Sealed<unknown>) =>
    inside.connect<{ run(job: Sealed<unknown>): Sealed<unknown> }>(worker.address, kind).run(job),
})

await using com = new Context()
const jobs = com.connect<{ run(kind: string, job: Sealed<Job>): Sealed<string> }>(
  broker.address,
  'com.foo.jobs',
)
console.log((await jobs.run('com.foo.repeat', seal({ text: 'ha', times: 3 }))).open())
