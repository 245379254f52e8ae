// Learns a device's prompt by sending a return. The line that the device shows twice is the prompt.

import { PromptNotFound } from '../target/errors.ts'
import type { Dialogue } from './dialogue.ts'
import { beforeLog, lastLineOf } from './logs.ts'
import type { Rules } from './machine.ts'
import type { Modes } from './modes.ts'
import { endsLikePrompt, isQuestion, type Prompt, promptOf, type Sample } from './prompt.ts'
import type { Finding, Limits, Terminal } from './terminal.ts'

/** The silence after which a line counts as a prompt even though it does not end like one. */
export const UNLIKELY = 100
const ATTEMPTS = 4
/** Matches the message of an idle console, which prints nothing more until return is pressed. */
const ASLEEP =
  /\bpress (the )?<?(return|enter)>?( key)? to (get started|activate|begin|continue|start)\b[^\n]*\s*$/i
/** The silence that distinguishes an idle console from a line of a login banner. */
const SLEEP = 500

export interface Learner {
  terminal: Terminal
  dialogue: Dialogue
  modes: Modes
  logs: readonly RegExp[]
  settle: number
}

/** Sends returns until the device shows the same prompt twice in a row. */
export async function learnPrompt(
  { terminal, dialogue, modes, logs, settle }: Learner,
  rules: Rules,
  limits: Limits,
): Promise<Prompt> {
  const { screen } = terminal
  const isLogin = !modes.has(dialogue.state)
  const find = (line: string): Finding<Sample | 'asleep'> | null => {
    if (isLogin && line.trim() === '' && ASLEEP.test(screen.above.slice(-8).join('\n')))
      return { value: 'asleep', quiet: SLEEP }
    if (line.trim() === '' || (isLogin && isQuestion(line) && modes.of(line, null) === null)) return null
    const quiet = endsLikePrompt(line) ? settle : UNLIKELY
    const { above } = screen
    // If a log message intervened, the preceding lines may not belong to the prompt
    const before = above.some((each) => beforeLog(each, logs) !== null) ? [] : above
    return { value: { line, before }, quiet }
  }
  const line = (): string => {
    const { text, index } = lastLineOf(screen, logs)
    // A banner line followed by a log message is not a prompt, unless it ends like one
    return index === screen.count || /[>#$\]] ?$/.test(text) ? text : ''
  }
  const sample = async (): Promise<Sample> => {
    const found = await dialogue.until({ line, find }, rules, limits)
    if (found !== 'asleep') return found
    screen.clear()
    terminal.type('\r')
    return sample()
  }

  let first = await sample()
  dialogue.expect()
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    screen.clear()
    terminal.type('\r')
    const second = await sample()
    const prompt = promptOf(first, second)
    if (prompt !== null) return prompt
    first = second
  }
  throw new PromptNotFound('The device shows a different prompt each time')
}
