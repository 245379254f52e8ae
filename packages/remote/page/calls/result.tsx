import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Scrollable } from '../components/lists.tsx'
import { Notice, Text } from '../components/text.tsx'
import { escapeControls, formatBytes, formatDuration, formatPlural } from '../format.ts'
import type { Outcome } from './outcome.ts'
import { MAX_ITEMS } from './stream-tail.ts'

const PHASES: Record<Outcome['phase'], [look: string, label: string]> = {
  waiting: ['checking', 'Waiting'],
  streaming: ['up', 'Streaming'],
  done: ['up', 'Done'],
  stopped: ['gone', 'Stopped'],
  failed: ['failing', 'Failed'],
}

export function Result({ outcome, method }: { outcome: Outcome; method: string }): VNode {
  const { phase, status, seconds, text, items, file, failure } = outcome
  const [look, label] = PHASES[phase]
  const output = useRef<HTMLPreElement>(null)
  useLayoutEffect(() => {
    const region = output.current?.parentElement
    if (items !== undefined) region?.scrollTo(0, region.scrollHeight)
  }, [items])

  // In a small window, the result begins below the form
  const section = useRef<HTMLElement>(null)
  useLayoutEffect(() => {
    if (phase !== 'waiting' && phase !== 'stopped') section.current?.scrollIntoView({ block: 'nearest' })
  }, [outcome.call, phase === 'waiting'])
  return (
    <section class="card result" ref={section}>
      <div class="bar">
        <h2>Result</h2>
        <span class={`badge ${look}`} role="status">
          {label}
        </span>
        {status && <span class="status">{status}</span>}
        <span class="muted duration">{formatDuration(seconds)}</span>
        {items !== undefined && (
          <span class="muted items">
            {formatPlural(items, 'item')}
            {items > MAX_ITEMS && `, the last ${MAX_ITEMS} shown`}
          </span>
        )}
      </div>
      {failure && (
        <Notice>
          <Text>{failure.message}</Text>
        </Notice>
      )}
      {text && (
        <Scrollable label="Output">
          <pre ref={output}>{escapeControls(text)}</pre>
        </Scrollable>
      )}
      {file && <Download file={file} name={`${method}.${text ? 'json' : 'bin'}`} />}
    </section>
  )
}

function Download({ file, name }: { file: Blob; name: string }): VNode {
  const [url, setUrl] = useState('')
  useEffect(() => {
    const made = URL.createObjectURL(file)
    setUrl(made)
    return () => URL.revokeObjectURL(made)
  }, [file])
  return (
    <p class="download">
      <a href={url} download={name}>
        Download <Text>{name}</Text>
      </a>{' '}
      <span class="muted">{formatBytes(file.size)}</span>
    </p>
  )
}
