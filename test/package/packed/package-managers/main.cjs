const { Certificate, curveClient, curveServer, Pull, Push } = require('czmq')

async function transfer(sender, receiver, text) {
  sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
  await sender.send(text)
  console.log(String(await receiver.receive()))
  sender.close()
  receiver.close()
}

async function main() {
  await transfer(new Push(), new Pull(), 'hello over TCP')
  const [server, client] = [Certificate.generate(), Certificate.generate()]
  const [sender, receiver] = [new Push(), new Pull()]
  curveServer(receiver, { certificate: server, allow: [client.publicKey] })
  curveClient(sender, { serverKey: server.publicKey, certificate: client })
  await transfer(sender, receiver, 'hello with CURVE')
}

main()
