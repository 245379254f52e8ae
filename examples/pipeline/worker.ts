/**
 * A worker process. Pulls file parts, hashes them, counts their lines, and pushes the results to the sink. It
 * has nothing else to do, so it uses blocking calls.
 */
import { CzmqError, zctx, zmq, zsocket } from 'czmq'
import { Hasher } from './hasher.ts'
import { type Answer, END, receivePart, sendAnswer } from './messages.ts'

/** How often to check that the parent process is still alive. */
const PARENT_CHECK_INTERVAL_MS = 100

const [worker = '', parent = '', jobsEndpoint = '', resultsEndpoint = ''] = process.argv.slice(2)
const context = zctx.new()
work(Number(worker), connect(zmq.PULL, jobsEndpoint), connect(zmq.PUSH, resultsEndpoint))
zctx.destroy(context)

function work(worker: number, jobs: zsocket.Zsocket, results: zsocket.Zsocket): void {
  const hasher = new Hasher()
  sendWithRetries(results, { worker, kind: 'ready' })
  while (hasParent()) {
    if (!zsocket.poll(jobs, PARENT_CHECK_INTERVAL_MS)) continue
    const part = receivePart(jobs)
    if (part === END) return
    if (part === null) continue
    const result = hasher.add(part)
    sendWithRetries(results, result ? { worker, kind: 'done', result } : { worker, kind: 'part' })
  }
}

/** Sends a reply, retrying after each timeout as long as the parent process is alive. */
function sendWithRetries(results: zsocket.Zsocket, content: Answer): void {
  while (hasParent()) {
    try {
      sendAnswer(results, content)
      return
    } catch (error) {
      if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
    }
  }
}

/** Whether the parent is still alive. A killed parent cannot send 'end', but its children are reparented. */
function hasParent(): boolean {
  return process.ppid === Number(parent)
}

function connect(type: number, endpoint: string): zsocket.Zsocket {
  const socket = zsocket.new(context, type)
  // Never reconnect, because a later run could use the same port
  zsocket.setReconnectIvl(socket, -1)
  zsocket.setSndtimeo(socket, PARENT_CHECK_INTERVAL_MS)
  zsocket.connect(socket, endpoint)
  return socket
}
