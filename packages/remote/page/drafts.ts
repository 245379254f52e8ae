import { useState } from 'preact/hooks'

/** What the user has typed. It is kept in memory only, because it includes tokens. */
const drafts = new Map<string, unknown>()

/** Like `useState`, but the value outlives its component, so that moving around loses no input. */
export function useDraft<Value>(key: string, initial: Value): [Value, (changes: Partial<Value>) => void] {
  const [, setRevision] = useState(0)
  const read = (): Value => (drafts.get(key) as Value | undefined) ?? initial
  const change = (changes: Partial<Value>): void => {
    drafts.set(key, { ...read(), ...changes })
    setRevision((before) => before + 1)
  }
  return [read(), change]
}
