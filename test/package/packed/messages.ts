// The czmq calls that every project in this folder makes.

import { Certificate, curveClient, curveServer, Pull, Push } from 'czmq'

/** Sends a string from a PUSH socket to a PULL socket, and returns the received string. */
export async function overTcp(text: string): Promise<string> {
  return await transfer(new Push(), new Pull(), text)
}

/** Like `overTcp`, but encrypted, and the server accepts only this client. */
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
