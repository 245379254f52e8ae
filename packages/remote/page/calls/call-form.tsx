import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { findUploadParameter } from '../../src/http/upload.ts'
import type { MethodDescription } from '../../src/interface/introspection.ts'
import { parametersOf } from '../../src/interface/parameters.ts'
import { Text } from '../components/text.tsx'
import { useDraft } from '../drafts.ts'
import { FileInput } from './chosen-file.tsx'
import { Curl } from './curl.tsx'
import { Fields } from './fields.tsx'
import { type Outcome, performCall } from './outcome.ts'
import { buildCurlCommand, type Call, type Callee } from './request.ts'
import { Result } from './result.tsx'

const MODES = ['Fields', 'JSON', 'File'] as const
type Mode = (typeof MODES)[number]

/** What the user has entered for a method. */
interface Draft {
  readonly mode: Mode
  readonly values: ReadonlyMap<string, string>
  readonly json: string
  readonly file: File | null
}

interface CallFormProps {
  callee: Callee
  name: string
  /** Undefined for an attribute. */
  method: MethodDescription | undefined
}

export function CallForm({ callee, name, method }: CallFormProps): VNode {
  const [{ mode, values, json, file }, change] = useDraft<Draft>(JSON.stringify([callee.interface, name]), {
    mode: method?.attachments?.incoming ? 'File' : 'Fields',
    values: new Map(),
    json: '',
    file: null,
  })
  const { outcome, start, stop } = useCall()
  const names = method ? parametersOf(method).map((each) => each.name) : []
  const hiddenArgument = mode === 'File' ? findFixedUploadParameter(method, names) : undefined
  const fields = new URLSearchParams(
    [...values].filter(([each, value]) => value !== '' && each !== hiddenArgument),
  )
  const fileArgument = mode === 'File' ? findUploadParameter(method, names, fields) : undefined
  const call: Call = {
    ...callee,
    method: name,
    body: { Fields: fields, JSON: json, File: file }[mode],
    query: mode === 'File' ? fields : new URLSearchParams(),
  }
  const isRefused = outcome?.status?.startsWith('400') && hasSameArguments(outcome.call, call)
  const isRunning = outcome?.phase === 'waiting' || outcome?.phase === 'streaming'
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
                  onChange={() => change({ mode: each })}
                />{' '}
                {each}
              </label>
            ))}
          </fieldset>
        )}
        {method && (mode === 'Fields' || (mode === 'File' && names.length > 1)) && (
          <Fields
            method={method}
            values={values}
            change={(each, value) => change({ values: new Map(values).set(each, value) })}
            fileArgument={fileArgument}
            hiddenArgument={hiddenArgument}
            issues={isRefused ? (outcome?.failure?.issues ?? []) : null}
          />
        )}
        {mode === 'JSON' && (
          <label>
            An object with arguments by name, or an array
            <textarea
              rows={5}
              spellcheck={false}
              value={json}
              onInput={({ currentTarget }) => change({ json: currentTarget.value })}
            />
          </label>
        )}
        {/* biome-ignore lint/a11y/noLabelWithoutControl: FileInput is a control */}
        <label hidden={mode !== 'File'}>
          <span>
            <Text>{describeUpload(fileArgument, names)}</Text>
          </span>
          <FileInput file={file} isRequired={mode === 'File'} change={(chosen) => change({ file: chosen })} />
        </label>
        <div class="actions">
          <button type="submit" class="primary" aria-disabled={isRunning}>
            {method ? 'Call' : 'Read'}
          </button>
          <button type="button" aria-disabled={!isRunning} onClick={stop}>
            Stop
          </button>
        </div>
      </form>
      {outcome && <Result outcome={outcome} method={name} />}
      <Curl command={buildCurlCommand(call)} />
    </>
  )
}

/** Returns the parameter that gets a file whatever the fields say, if there is one. It needs no field. */
function findFixedUploadParameter(
  method: MethodDescription | undefined,
  names: string[],
): string | undefined {
  const name = findUploadParameter(method, names, new Set())
  return name === findUploadParameter(method, names, new Set(names)) ? name : undefined
}

function describeUpload(fileArgument: string | undefined, names: string[]): string {
  if (fileArgument === undefined && names.length > 0) return 'No argument is left that can take a file'
  return `The file's content is sent as ${fileArgument ?? 'the first argument'}`
}

function hasSameArguments(one: Call, other: Call): boolean {
  return String(one.body) === String(other.body) && String(one.query) === String(other.query)
}

function kindOf(method: MethodDescription | undefined): string {
  if (!method) return 'attribute'
  return method.oneway ? 'one-way' : method.idempotent ? 'idempotent' : 'method'
}

/** Runs one call at a time. A call is aborted when its form is unmounted. */
function useCall(): { outcome: Outcome | null; start(call: Call): void; stop(): void } {
  const [outcome, setOutcome] = useState<Outcome | null>(null)
  const running = useRef<AbortController>(null)
  const stop = (): void => running.current?.abort()
  useEffect(() => stop, [])
  const start = (call: Call): void => {
    if (running.current) return
    running.current = new AbortController()
    void performCall(call, running.current.signal, setOutcome).then(() => {
      running.current = null
    })
  }
  return { outcome, start, stop }
}
