import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { hasKey, setKey } from '../api.ts'
import { Notice } from '../components/text.tsx'

/** Asks for the gateway's key. `refusal` is the error of the latest request. */
export function KeyForm({ refusal, entered }: { refusal: Error; entered(): void }): VNode {
  const [value, setValue] = useState('')
  const [answered, setAnswered] = useState<Error | null>(null)
  const field = useRef<HTMLInputElement>(null)
  useEffect(() => field.current?.focus(), [refusal])
  const wasRefused = hasKey() && refusal !== answered
  const submit = (event: Event): void => {
    event.preventDefault()
    setKey(value)
    setAnswered(refusal)
    entered()
  }
  return (
    <form class="card form key" onSubmit={submit}>
      <h1>This gateway needs its key</h1>
      {wasRefused && <Notice>The key is wrong.</Notice>}
      <label>
        Key
        <input
          ref={field}
          type="password"
          name="key"
          autocomplete="off"
          required
          pattern="[ -~\xa0-\xff]+"
          title="The key can contain only Latin-1 characters"
          value={value}
          onInput={({ currentTarget }) => setValue(currentTarget.value)}
        />
      </label>
      <p class="muted">The page keeps it until you close this tab.</p>
      <button type="submit" class="primary">
        Continue
      </button>
    </form>
  )
}
