import { closeSync, constants, existsSync, openSync, writeSync } from 'node:fs'
import { readFile, rm } from 'node:fs/promises'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { type Reaper, theReaper } from '../reaper.ts'

/** Answers a question of ssh. If it rejects, there is no answer, and that ssh has to be ended. */
export type Answer = (question: string) => Promise<string>

/** Programs whose questions are answered, by the names that they have in the folder. */
const askers = new Map<string, Answer>()
let next = 0
let listening: Socket | undefined

/** What a program needs in its environment to ask, until `stop` is called. */
export interface Asking {
  readonly environment: Readonly<Record<string, string>>
  stop(): void
}

/** Answers the questions of one ssh. */
export async function answerQuestions(answer: Answer): Promise<Asking> {
  const reaper = await theReaper()
  const name = `${next++}`
  askers.set(name, answer)
  listen(reaper)
  return {
    environment: {
      SSH_ASKPASS: reaper.askpass,
      SSH_ASKPASS_REQUIRE: 'force',
      // Clients before 8.4 ask only where there is a display
      DISPLAY: process.env.DISPLAY || ':none',
      CZMQ_DEVICE_ASKPASS: join(reaper.folder, name),
    },
    stop: () => askers.delete(name),
  }
}

function listen({ folder }: Reaper): void {
  if (listening !== undefined) return
  // Open for writing, too, it has no end when a program has asked
  const fd = openSync(join(folder, 'questions'), constants.O_RDWR | constants.O_NONBLOCK)
  listening = new Socket({ fd, readable: true, writable: false })
  listening.unref()
  let rest = ''
  listening.setEncoding('utf8').on('data', (text: string) => {
    const names = (rest + text).split('\n')
    rest = names.pop() ?? ''
    for (const name of names) void reply(join(folder, name), askers.get(name.split('.')[0] ?? ''))
  })
}

async function reply(file: string, answer: Answer | undefined): Promise<void> {
  try {
    const question = await readFile(`${file}.question`, 'utf8')
    send(`${file}.answer`, (await answer?.(question)) ?? '')
  } catch {
    // ssh has ended, and its question with it
    for (const kind of ['question', 'answer']) rm(`${file}.${kind}`, { force: true }).catch(() => {})
  }
}

/** With the pipe open for both, this waits for nobody, and nothing is lost until the program has opened it, too. */
function send(pipe: string, text: string): void {
  const fd = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK)
  writeSync(fd, `${text}\n`)
  const look = setInterval(() => {
    if (existsSync(pipe)) return
    clearInterval(look)
    closeSync(fd)
  }, 500).unref()
}
