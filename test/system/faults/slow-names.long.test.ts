import assert from 'node:assert/strict'
import { describePatched } from '../../helpers/patched.ts'
import { itConcurrently } from '../../helpers/together.ts'
import { describeWithOwnNetwork, runInOwnNetwork } from './own-network.ts'

/** A lookup without an answer takes longer than a program may run. */
const PATIENT_RESOLVER = 'timeout:30 attempts:5'

const PRELUDE = `
  import { once } from 'node:events'
  import { readdirSync } from 'node:fs'
  import { setTimeout as sleep } from 'node:timers/promises'
  import { Context, Pull, Push, zsock, zstr } from '$src/index.ts'
  import { SILENT, startDns, UNKNOWN } from '$test/system/faults/dns-server.ts'
  const dns = await startDns()
  const until = async (condition) => { while (!condition()) await sleep(5) }
  const countThreads = () => readdirSync('/proc/self/task').length

  async function exchange(host, options) {
    using pull = new Pull()
    using push = new Push(options)
    push.connect('tcp://' + host + ':' + (await pull.bind('tcp://127.0.0.1:*')).split(':')[2])
    await push.send('delivered')
    console.log(String(await pull.receive()))
  }\n`

async function assertPrints(expected: string, code: string): Promise<void> {
  const { stdout, stderr } = await runInOwnNetwork(PRELUDE + code, PATIENT_RESOLVER)
  assert.deepEqual({ stdout, stderr }, { stdout: expected, stderr: '' })
}

describePatched('the lookup of a host name', function () {
  this.timeout(120_000)
  describeWithOwnNetwork('in a thread', () => {
    itConcurrently({
      'delays no other socket, nor exit, over TCP, SOCKS or WebSockets': () =>
        assertPrints(
          'delivered\n',
          `const [direct, proxied, web] = [new Pull(), new Pull({ socksProxy: 'slow-proxy.test:1080' }), new Pull()]
          direct.connect('tcp://slow.test:5000')
          proxied.connect('tcp://127.0.0.1:5000')
          await until(() => dns.names.size === 2)

          // Over WebSockets, connect itself needs one answer
          dns.answer(1)
          web.connect('ws://web.test:5000/feed')
          dns.answer(SILENT)
          await until(() => dns.held > 0)
          await exchange('127.0.0.1')`,
        ),

      'follows a name that appears late, and then its new address': () =>
        assertPrints(
          'at 2\nat 3\n'.repeat(3),
          `for (const [address, ipv6] of [['sink.test', false], ['127.0.0.9:0;sink.test', false], ['sink.test', true]]) {
            dns.answer(UNKNOWN)
            using push = new Push({ immediate: true, ipv6, reconnectInterval: 10 })
            const retried = once(push.events, 'connect:retry')
            push.connect('tcp://' + address + ':5000')
            await retried
            for (const host of [2, 3]) {
              using pull = new Pull()
              await pull.bind('tcp://127.0.0.' + host + ':5000')
              dns.answer(host)
              await push.send('at ' + host)
              console.log(String(await pull.receive()))
              const left = once(push.events, 'disconnect')
              dns.answer(UNKNOWN)
              pull.close()
              await left
            }
          }`,
        ),

      'delivers the messages of a socket that is closed meanwhile': () =>
        assertPrints(
          'last\n',
          `dns.answer(1)
          using pull = new Pull()
          await pull.bind('tcp://127.0.0.1:5000')
          const push = zsock.newPush('>tcp://sink.test:5000')
          zstr.send(push, 'last')
          zsock.destroy(push)
          console.log(String(await pull.receive()))`,
        ),

      'is shared by the sockets of a name, and has at most 64 threads': () =>
        assertPrints(
          'delivered\ndelivered\n64 true\n',
          `dns.answer(1)
          const pull = new Pull()
          for (let port = 5000; port < 5100; port++) pull.connect('tcp://slow.test:' + port)
          await exchange('sink.test')
          const before = countThreads()
          for (let number = 0; number < 100; number++) pull.connect('tcp://slow' + number + '.test:5000')
          const countSlowNames = () => [...dns.names].filter((name) => name.startsWith('slow')).length
          await until(() => countSlowNames() >= 64)
          await exchange('localhost')
          console.log(countSlowNames(), countThreads() - before < 70)`,
        ),

      'outlives its context and its worker': () =>
        assertPrints(
          'delivered\n',
          `import { Worker } from 'node:worker_threads'
          dns.answer(SILENT)
          const context = new Context()
          new Pull({ context }).connect('tcp://context.test:5000')
          const worker = new Worker(\`
            import { Context, Pull } from '$src/index.ts'
            const pull = new Pull({ context: new Context() })
            pull.connect('tcp://worker.test:5000')
            await pull.receive()\`, { eval: true })
          await until(() => dns.names.size === 2)
          context.close()
          await worker.terminate()

          const before = countThreads()
          dns.answer(1)
          await until(() => countThreads() <= before - 2)
          await exchange('context.test')`,
        ),

      'is left to the I/O thread if no thread can start': () =>
        assertPrints(
          'delivered\ndelivered\n',
          `import { denyThreads } from '$test/helpers/threads.ts'
          dns.answer(1)
          await exchange('127.0.0.1')
          denyThreads()
          await exchange('sink.test')`,
        ),

      'is repeated until a descriptor is free': () =>
        assertPrints(
          'delivered\n',
          `import { denyDescriptors } from '$test/helpers/descriptors.ts'
          dns.answer(1)
          using pull = new Pull()
          using push = new Push({ reconnectInterval: 10, ipv6: true })
          const { events } = push
          await pull.bind('tcp://127.0.0.1:5000')
          const allowDescriptors = denyDescriptors()
          push.connect('tcp://sink.test:5000')
          for (let count = 0; count < 3; count++) await once(events, 'connect:retry')
          allowDescriptors()
          await push.send('delivered')
          console.log(String(await pull.receive()))`,
        ),
    })
  })
})
