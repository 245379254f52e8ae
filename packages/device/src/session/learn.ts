// Learns the prompt of a device by sending a return: what the device shows twice is the prompt.

import { PromptNotFound } from '../target/errors.ts'
import type { Dialogue } from './dialogue.ts'
import { beforeLog, lastLineOf } from './logs.ts'
import type { Rules } from './machine.ts'
import type { Modes } from './modes.ts'
import { endsLikePrompt, isQuestion, type Prompt, promptOf, type Sample } from './prompt.ts'
import type { Finding, Limits, Terminal } from './terminal.ts'

/** So many ms without anything new make a prompt of a line that does not end like one. */
export const UNLIKELY = 100
const ATTEMPTS = 4
/** A console that nobody uses says this, and nothing else before the key is pressed. */
const ASLEEP =
  /\bpress (the )?<?(return|enter)>?( key)? to (get started|activate|begin|continue|start)\b[^\n]*\s*$/i
/** So many ms without anything new make sure that it is not a line of a welcome. */
const SLEEP = 500

export interface Learner {
  terminal: Terminal
  dialogue: Dialogue
  modes: Modes
  logs: readonly RegExp[]
  settle: number
}

/** The prompt is what a device shows again after a return. */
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
    // What a message has interrupted says nothing about the lines that belong to a prompt
    const before = above.some((each) => beforeLog(each, logs) !== null) ? [] : above
    return { value: { line, before }, quiet }
  }
  const line = (): string => {
    const { text, index } = lastLineOf(screen, logs)
    // Behind a line of a welcome, a message does not make a prompt of it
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
