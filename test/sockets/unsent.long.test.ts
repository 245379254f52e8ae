import { Dealer } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'
import { delivers, ends, stopsBatch } from './unsent.ts'

const CONNECTED = 'const push = new Push(); push.connect(address);'
const WITHOUT_PEER = "const push = new Push(); await push.bind('tcp://127.0.0.1:*');"
const SEND_ALL = 'for (const line of lines) void push.send(line);'
const EXIT = 'ready(); process.exit(0)'
const SEND_IDLE_SOURCE =
  "void push.sendMany((async function* () { yield 'line'; await new Promise(() => {}) })()).catch(() => {});"
const TURN = 'await new Promise((resolve) => setTimeout(resolve, 10));'

const WRITE_ALL = 'const stream = toWritable(push); for (const line of lines) stream.write(line);'

const closeAndExit = (statements: string): string =>
  `async function main() { using push = new Push(); push.connect(address); ${statements} }
  main().then(() => { ${EXIT} })`

describePatched('exit, with messages that JavaScript still holds,', function () {
  this.timeout(180_000)
  itConcurrently({
    'delivers waiting sends': delivers(`${CONNECTED} ${SEND_ALL} ${EXIT}`),
    "delivers a Dealer's": delivers(
      `const push = new Dealer(); push.connect(address); ${SEND_ALL} ${EXIT}`,
      Dealer,
    ),
    'delivers those of a borrowed handle': delivers(
      `const push = Push.from(zsocket.new(zctx.new(), zmq.PUSH)); push.connect(address); ${SEND_ALL} ${EXIT}`,
    ),
    "delivers the rest of sendMany's array": delivers(`${CONNECTED} void push.sendMany(lines); ${EXIT}`),
    'delivers the sends for which end waits': delivers(`${CONNECTED} ${SEND_ALL} void push.end(); ${EXIT}`),
    'delivers the sends that a close has found waiting': delivers(
      `async function main() { using push = new Push(); push.connect(address); ${SEND_ALL} }
      main().then(() => { ${EXIT} })`,
    ),
    'delivers the one send of a producer that is closed by a signal': delivers(
      `${CONNECTED} for (const line of lines.slice(0, -1)) void push.send(line)
      process.once('SIGTERM', () => { push.close(); ${EXIT} })
      process.kill(process.pid, 'SIGTERM')
      await push.send(lines.at(-1))`,
    ),

    "stops sendMany's array at Ctrl-C": stopsBatch(
      130,
      "process.on('SIGINT', () => process.exit(130)); process.kill(process.pid, 'SIGINT')",
    ),
    'stops it at a signal whose listener exits with 0, and fails': stopsBatch(
      1,
      "process.on('SIGTERM', () => process.exit(0)); process.kill(process.pid, 'SIGTERM')",
    ),
    'stops it at a crash that first closes the socket': stopsBatch(
      1,
      "{ using closing = push; throw new Error('wrong batch') }",
    ),
    'stops it at a crash': stopsBatch(1, "throw new Error('wrong batch')"),

    'fails a Push without a peer': ends('fails', `${WITHOUT_PEER} ${SEND_ALL} ${EXIT}`),
    'only reports those of a Dealer': ends(
      'reports',
      `const push = new Dealer(); await push.bind('tcp://127.0.0.1:*'); ${SEND_ALL} ${EXIT}`,
    ),
    'accepts the loss with a finite linger': ends(
      'is silent',
      `${WITHOUT_PEER} push.linger = 100; ${SEND_ALL} ${EXIT}`,
    ),
    'fails if it hides the rejections of a close': ends(
      'fails',
      `${WITHOUT_PEER} ${SEND_ALL} push.close(); ${EXIT}`,
    ),
    'is silent if the program has seen the rejection': ends(
      'is silent',
      `${WITHOUT_PEER} const sending = push.send('line'); push.close(); await sending.catch(() => {}); ${EXIT}`,
    ),
    "is silent if the rejection's own handler exits": ends(
      'is silent',
      `${WITHOUT_PEER} setImmediate(() => push.close()); try { await push.send('line') } catch { ${EXIT} }`,
    ),
    "is silent if the callback of version 5's failed send exits": ends(
      'is silent',
      `const push = v5.socket('push'); push.bindSync('tcp://127.0.0.1:*')
      push.send('line', 0, () => { ${EXIT} }); setImmediate(() => push.close())`,
    ),
    "fails if it hides that a close has cut sendMany's array": ends(
      'fails',
      closeAndExit('void push.sendMany(lines)'),
    ),
    'fails if it hides that a close has cut an async iterable': ends(
      'fails',
      closeAndExit('void push.sendMany(ReadableStream.from(lines))'),
    ),
    'is silent if the handler of that sendMany exits': ends(
      'is silent',
      `${CONNECTED} queueMicrotask(() => push.close()); try { await push.sendMany(lines) } catch { ${EXIT} }`,
    ),
    'fails for the rest of an array whose call was just aborted': ends(
      'fails',
      `${CONNECTED} const stop = new AbortController()
      void push.sendMany(lines, { signal: stop.signal }); stop.abort(); ${EXIT}`,
    ),
    "fails for the rest of sendMany's iterator": ends(
      'fails',
      `${CONNECTED} void push.sendMany(lines.values()); ${EXIT}`,
    ),
    'fails for an async iterable that could not start': ends(
      'fails',
      `${CONNECTED} void push.sendMany((async function* () { yield* lines })()); ${EXIT}`,
    ),
    'fails for an async iterable that has not finished': ends(
      'fails',
      `${CONNECTED} ${SEND_IDLE_SOURCE} ${TURN} ${TURN} ${EXIT}`,
    ),
    'is silent if nothing is left that could feed that iterable': ends(
      'is silent',
      `${CONNECTED} ${SEND_IDLE_SOURCE}`,
    ),
    'is silent if the program has aborted that call': ends(
      'is silent',
      `${CONNECTED} const signal = AbortSignal.timeout(10); setInterval(() => {}, 1000)
      await push.sendMany(new ReadableStream(), { signal }).catch(() => {}); ${EXIT}`,
    ),
    'is silent for an unfinished stream with autoClose': ends(
      'is silent',
      `${CONNECTED} toWritable(push, { autoClose: true }).write('line'); ${EXIT}`,
    ),
    "fails for a Node stream's buffer": ends('fails', `${CONNECTED} ${WRITE_ALL} ${EXIT}`),
    "fails for a web stream's buffer": ends(
      'fails',
      `${CONNECTED} const writer = writableStream(push).getWriter(); void writer.write('line'); ${EXIT}`,
    ),
    "fails if it hides that a close has cut a Node stream's buffer": ends('fails', closeAndExit(WRITE_ALL)),
    "fails if it hides that a close has cut a web stream's buffer": ends(
      'fails',
      closeAndExit(
        'const writer = writableStream(push).getWriter(); for (const line of lines) void writer.write(line)',
      ),
    ),
    "is silent if the listener of that Node stream's error exits": ends(
      'is silent',
      `${CONNECTED} ${WRITE_ALL} stream.on('error', () => { ${EXIT} }); push.close()`,
    ),
    "is silent if the handler of that web stream's write exits": ends(
      'is silent',
      `${CONNECTED} const writing = writableStream(push).getWriter().write('line'); push.close()
      try { await writing } catch { ${EXIT} }`,
    ),
    'is silent for streams that have sent everything': ends(
      'is silent',
      `${CONNECTED} await writableStream(push).getWriter().write('line'); toWritable(push).write('line'); ${EXIT}`,
    ),
  })
})
