const { Certificate, curveClient, curveServer, Pull, Push } = require('czmq')

let sender
let receiver

beforeEach(() => {
  sender = new Push()
  receiver = new Pull()
})

afterEach(() => {
  sender.close()
  receiver.close()
})

test('hello over TCP', async () => {
  sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
  await sender.send('hello')
  expect(String(await receiver.receive())).toBe('hello')
})

test('hello with CURVE', async () => {
  const [server, client] = [Certificate.generate(), Certificate.generate()]
  curveServer(receiver, { certificate: server, allow: [client.publicKey] })
  curveClient(sender, { serverKey: server.publicKey, certificate: client })
  sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
  await sender.send('hello')
  expect(String(await receiver.receive())).toBe('hello')
})

test('an error has a code', () => {
  expect(() => receiver.bind(1)).rejects.toMatchObject({ code: 'ERR_INVALID_ARG_TYPE' })
})
