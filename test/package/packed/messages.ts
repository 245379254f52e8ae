// What every project of this folder does with czmq.

import { Certificate, curveClient, curveServer, Pull, Push } from 'czmq'

/** Sends a text from a PUSH socket to a PULL socket, and returns what arrived. */
export async function overTcp(text: string): Promise<string> {
  return await transfer(new Push(), new Pull(), text)
}

/** The same, encrypted, to a server that accepts this client alone. */
export async function withCurve(text: string): Promise<string> {
  const [server, client] = [Certificate.generate(), Certificate.generate()]
  const [sender, receiver] = [new Push(), new Pull()]
  curveServer(receiver, { certificate: server, allow: [client.publicKey] })
  curveClient(sender, { serverKey: server.publicKey, certificate: client })
  return await transfer(sender, receiver, text)
}

async function transfer(sender: Push, receiver: Pull, text: string): Promise<string> {
  try {
    sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
    await sender.send(text)
    const [message] = await receiver.receive({ timeout: 30_000 })
    return String(message)
  } finally {
    sender.close()
    receiver.close()
  }
}
