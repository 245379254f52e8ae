/**
 * Stores keys and values for any number of clients. It serves snapshots, and numbers and publishes the
 * clients' changes.
 *
 * Given the address of a peer, it is one of a pair of servers, of which only one is active. The other
 * replicates it, and becomes ready when it falls silent. A ready server takes over when a client requests a
 * snapshot, which a client does only if it has lost the active server too.
 *
 *     node examples/clone/server.ts [ADDRESS [MILLISECONDS-BETWEEN-HEARTBEATS [ADDRESS-OF-PEER]]]
 */
import { Publisher, Pull, Router } from 'czmq'
import {
  type Change,
  COMPLETE,
  decode,
  deriveAddresses,
  encode,
  encodeControl,
  HEARTBEAT,
  READY,
  SNAPSHOT,
} from './message.ts'
import { Replica } from './replica.ts'
import { Store } from './store.ts'

const [address = 'tcp://127.0.0.1:5556', interval = '1000', peer] = process.argv.slice(2)
const addresses = deriveAddresses(address)
const snapshots = new Router()
const updates = new Publisher()
const changes = new Pull()
const store = new Store(publish)
let state: 'passive' | 'ready' | 'active' = peer === undefined ? 'active' : 'passive'
/**
 * Replicates the peer while it is active. The first timeout is longer, because the peer may have newer data
 * than this server.
 */
const replica =
  peer === undefined
    ? null
    : new Replica({ servers: [peer], timeout: heartbeatsToMs(address < peer ? 9 : 6) })
/** Aborted to stop replicating the peer. */
const stopReplication = new AbortController()
for (const each of ['SIGINT', 'SIGTERM']) process.once(each, close)

await snapshots.bind(addresses.snapshots)
await updates.bind(addresses.updates)
await changes.bind(addresses.changes)
console.log(`server: at ${address}, ${state}`)
const heartbeats = setInterval(sendHeartbeat, Number(interval))
await Promise.all([sendSnapshots(), receiveChanges(), followPeer()])

async function sendSnapshots(): Promise<void> {
  for await (const [client = '', request, subtree] of snapshots) {
    if (String(request) !== SNAPSHOT || state === 'passive') continue
    if (state === 'ready') takeOver()
    for (const change of store.changes.values()) {
      if (change.key.startsWith(String(subtree))) snapshots.trySend([client, ...encode(change)])
    }
    snapshots.trySend([client, ...encodeControl(COMPLETE, store.sequence, String(subtree))])
  }
}

async function receiveChanges(): Promise<void> {
  for await (const message of changes) {
    const change = decode(message)
    if (change && state === 'active') publish(change)
  }
}

function publish(change: Change): void {
  store.sequence++
  const numbered = { ...change, sequence: store.sequence }
  store.apply(numbered)
  updates.trySend(encode(numbered))
}

/**
 * Publishes a heartbeat, which prompts new clients to request a snapshot. A passive server sends none, so it
 * has no clients.
 */
function sendHeartbeat(): void {
  if (state !== 'passive')
    updates.trySend(encodeControl(HEARTBEAT, store.sequence, state === 'ready' ? READY : ''))
}

async function followPeer(): Promise<void> {
  replica?.on('silence', () => setState('ready'))
  replica?.on('server', () => {
    setState('passive')
    console.log(`server: follows ${peer}`)
    replica.timeout = heartbeatsToMs(3)
  })
  await replica?.run(stopReplication.signal)
}

function takeOver(): void {
  setState('active')
  stopReplication.abort()
  store.sequence = replica?.sequence ?? 0
  // This server now expires the keys itself
  for (const change of replica?.values.values() ?? []) store.apply(change)
}

function setState(next: typeof state): void {
  if (state === next || state === 'active') return
  state = next
  console.log(`server: ${state}`)
}

function heartbeatsToMs(heartbeats: number): number {
  return heartbeats * Number(interval)
}

function close(): void {
  clearInterval(heartbeats)
  stopReplication.abort()
  store.close()
  for (const socket of [snapshots, updates, changes]) socket.close()
}
