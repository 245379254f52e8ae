import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { MethodDescription } from '../../src/interface/introspection.ts'
import { Text } from '../components/text.tsx'
import { Curl } from './curl.tsx'
import { Fields } from './fields.tsx'
import { type Outcome, performCall } from './outcome.ts'
import { buildCurlCommand, type Call, type Callee } from './request.ts'
import { Result } from './result.tsx'

const MODES = ['Fields', 'JSON', 'File'] as const
type Mode = (typeof MODES)[number]

interface CallFormProps {
  callee: Callee
  name: string
  /** Undefined for an attribute. */
  method: MethodDescription | undefined
}

export function CallForm({ callee, name, method }: CallFormProps): VNode {
  const [mode, setMode] = useState<Mode>(method?.attachments?.incoming ? 'File' : 'Fields')
  const [values, setValues] = useState<ReadonlyMap<string, string>>(new Map())
  const [json, setJson] = useState('')
  const [file, setFile] = useState<File | null>(null)
  const { outcome, start, stop } = useCall()
  const fields = new URLSearchParams([...values].filter(([, value]) => value !== ''))
  const call: Call = { ...callee, method: name, body: { Fields: fields, JSON: json, File: file }[mode] }
  const submit = (event: Event): void => {
    event.preventDefault()
    start(call)
  }
  return (
    <>
      <form class="card form" onSubmit={submit}>
        <h2>
          <Text>{name}</Text> <span class="tag">{kindOf(method)}</span>
        </h2>
        {method?.docstring && (
          <p>
            <Text>{method.docstring}</Text>
          </p>
        )}
        {method && (
          <fieldset class="modes">
            <legend>Arguments as</legend>
            {MODES.map((each) => (
              <label key={each}>
                <input
                  type="radio"
                  name="mode"
                  value={each}
                  checked={each === mode}
                  onChange={() => setMode(each)}
                />{' '}
                {each}
              </label>
            ))}
          </fieldset>
        )}
        {method && mode === 'Fields' && (
          <Fields
            method={method}
            values={values}
            change={(each, value) => setValues((before) => new Map(before).set(each, value))}
          />
        )}
        {mode === 'JSON' && (
          <label>
            An object with arguments by name, or an array
            <textarea
              rows={5}
              spellcheck={false}
              value={json}
              onInput={({ currentTarget }) => setJson(currentTarget.value)}
            />
          </label>
        )}
        <label hidden={mode !== 'File'}>
          The file's content is sent as the only argument
          <input
            type="file"
            required={mode === 'File'}
            onChange={({ currentTarget }) => setFile(currentTarget.files?.[0] ?? null)}
          />
        </label>
        <div class="actions">
          <button type="submit" class="primary">
            {method ? 'Call' : 'Read'}
          </button>
          <button
            type="button"
            disabled={outcome?.phase !== 'waiting' && outcome?.phase !== 'streaming'}
            onClick={stop}
          >
            Stop
          </button>
        </div>
      </form>
      {outcome && <Result outcome={outcome} method={name} />}
      <Curl command={buildCurlCommand(call)} />
    </>
  )
}

function kindOf(method: MethodDescription | undefined): string {
  if (!method) return 'attribute'
  return method.oneway ? 'one-way' : method.idempotent ? 'idempotent' : 'method'
}

/** Runs one call at a time. A call is aborted when the next one starts, or when the form is unmounted. */
function useCall(): { outcome: Outcome | null; start(call: Call): void; stop(): void } {
  const [outcome, setOutcome] = useState<Outcome | null>(null)
  const running = useRef<AbortController>(null)
  const stop = (): void => running.current?.abort()
  useEffect(() => stop, [])
  const start = (call: Call): void => {
    stop()
    const own = new AbortController()
    running.current = own
    void performCall(call, own.signal, (changed) => {
      if (running.current === own) setOutcome(changed)
    })
  }
  return { outcome, start, stop }
}
