import type { VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'

/** Shows a command, with a button that copies it. */
export function Curl({ command }: { command: string }): VNode {
  const text = useRef<HTMLPreElement>(null)
  const [done, setDone] = useState({ command: '', message: '' })
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(command)
      setDone({ command, message: 'Copied' })
    } catch {
      // The clipboard API needs HTTPS, except on localhost
      if (text.current) getSelection()?.selectAllChildren(text.current)
      setDone({ command, message: 'Selected; copy it with your keyboard' })
    }
  }
  return (
    <section class="card curl">
      <div class="bar">
        <h2>In a shell</h2>
        <span class="muted" role="status">
          {done.command === command && done.message}
        </span>
        <button type="button" onClick={() => void copy()}>
          Copy as curl
        </button>
      </div>
      <pre ref={text}>{command}</pre>
    </section>
  )
}
