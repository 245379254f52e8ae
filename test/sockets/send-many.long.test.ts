import { testChangedCollections } from '../helpers/changed-collections.ts'

describe('sendMany of a collection that changes while the call waits', () => {
  testChangedCollections(
    'CZMQ_CHANGED_MESSAGES',
    `import { Pull, Push } from '$src/index.ts'
    async function read(list, change) {
      const [push, pull, controller, received] = [new Push(), new Pull(), new AbortController(), []]
      const address = await push.bind('inproc://' + crypto.randomUUID())
      const sending = push.sendMany(list, { signal: controller.signal })
      change(() => controller.abort())
      pull.connect(address)
      await sending.catch(() => received.push('stopped'))
      await push.send('end')
      for (let text; (text = String(await pull.receive())) !== 'end'; ) received.push(text)
      return received
    }`,
  )
})
