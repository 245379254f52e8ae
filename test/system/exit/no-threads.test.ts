import assert from 'node:assert/strict'
import { Certificate, Context, curveServer, Pull } from '../../../src/index.ts'
import { addon } from '../../../src/raw/library/addon.ts'
import { isMusl } from '../../../src/raw/library/musl.ts'
import { runCode } from '../../helpers/child.ts'
import { isLinux } from '../../helpers/linux.ts'
import { freePort } from '../../helpers/port.ts'
import { describeIf } from '../../helpers/skip.ts'

const ENDINGS = { exit: '', 'Context.close': 'context.close()' }
const canRun = isLinux && !isMusl && addon() !== null

describeIf('glibc and the addon', canRun)('a CURVE client that has closed while no thread can start', () => {
  for (const [name, ending] of Object.entries(ENDINGS))
    it(`lets ${name} end, after a late server has received its message`, async () => {
      const address = `tcp://127.0.0.1:${await freePort('tcp')}`
      const certificate = Certificate.generate()
      using context = new Context()
      using server = new Pull({ context, receiveTimeout: 30_000 })
      curveServer(server, { certificate, allow: '*' })

      let bound: Promise<string> | undefined
      const { code, stdout, stderr } = await runCode(
        `import { Context, curveClient, Push } from '$src/index.ts'
        import { denyThreads } from '$test/helpers/threads.ts'
        const context = new Context()
        const client = new Push({ context })
        denyThreads()
        curveClient(client, { serverKey: ${JSON.stringify(certificate.publicKey)} })
        client.connect('${address}')
        await client.send('last')
        client.close()
        console.log('closed')
        ${ending}`,
        {
          onOutput() {
            bound ??= server.bind(address)
          },
        },
      )
      await bound

      assert.deepEqual([code, stdout], [0, 'closed\n'], stderr)
      assert.equal(String(await server.receive()), 'last')
    })
})
