import { tracingChannel } from 'node:diagnostics_channel'
import { type CallEvent, Context, callLog, current, Daemon } from '@czmq/remote'

// Like an OpenTelemetry exporter: start a span, and send its context with the call
tracingChannel<unknown, CallEvent>('czmq:remote:call').start.subscribe((event) => {
  const call = event as CallEvent
  call.trace ??= { traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01' }
})

await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.use(callLog(({ method, trace }) => console.log(`${method} is part of ${trace?.slice(3, 7)}…`)))
daemon.provide('com.foo.greeter', { greet: () => `hello, ${current().trace?.traceparent.slice(3, 7)}…` })
await using com = new Context()
console.log(await com.connect<{ greet(): string }>(daemon.address, 'com.foo.greeter').greet())
