import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { findUploadParameter, isMeantForBytes, listFreeParameters } from '../../src/http/upload.ts'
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

  // The call that the draft describes
  const hiddenArgument = mode === 'File' ? findFixedUploadParameter(method) : undefined
  const fields = new URLSearchParams(
    [...values].filter(([each, value]) => value !== '' && each !== hiddenArgument),
  )
  const fileArgument = mode === 'File' && method ? findUploadParameter(method, fields)?.name : undefined
  const call: Call = {
    ...callee,
    method: name,
    body: { Fields: fields, JSON: json, File: file }[mode],
    query: mode === 'File' ? fields : new URLSearchParams(),
    missingArgument: mode === 'JSON' && method ? findMissingArgument(method, json) : undefined,
  }

  const parameters = method ? parametersOf(method) : []
  const showsFields = mode === 'Fields' || (mode === 'File' && parameters.length > 1)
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
        {method && <ModeChoice mode={mode} change={change} />}
        {method && showsFields && (
          <Fields
            method={method}
            values={values}
            change={(each, value) => change({ values: new Map(values).set(each, value) })}
            fileArgument={fileArgument}
            hiddenArgument={hiddenArgument}
            issues={isRefused ? (outcome?.failure?.issues ?? []) : null}
          />
        )}
        {mode === 'JSON' && <JsonInput json={json} change={change} />}
        {/* biome-ignore lint/a11y/noLabelWithoutControl: FileInput is a control */}
        <label hidden={mode !== 'File'}>
          <span>
            <Text>{describeUpload(method, fields)}</Text>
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

type ChangeDraft = (changes: Partial<Draft>) => void

function ModeChoice({ mode, change }: { mode: Mode; change: ChangeDraft }): VNode {
  return (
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
  )
}

function JsonInput({ json, change }: { json: string; change: ChangeDraft }): VNode {
  return (
    <label>
      An object with arguments by name, or an array
      <textarea
        rows={5}
        spellcheck={false}
        value={json}
        onInput={({ currentTarget }) => change({ json: currentTarget.value })}
      />
    </label>
  )
}

/** Returns the parameter that needs no field, because it is clearly the one for the file. */
function findFixedUploadParameter(method: MethodDescription | undefined): string | undefined {
  const parameter = method && findUploadParameter(method, new Set())
  if (!parameter) return undefined
  const isOnlyOne = listFreeParameters(method, new Set()).length === 1
  return isOnlyOne || isMeantForBytes(method, parameter) ? parameter.name : undefined
}

function describeUpload(method: MethodDescription | undefined, fields: URLSearchParams): string {
  if (!method || method.raw || parametersOf(method).length === 0)
    return "The file's content is sent as the first argument"
  const parameter = findUploadParameter(method, fields)
  if (parameter) return `The file's content is sent as ${parameter.name}`
  return listFreeParameters(method, fields).length === 0
    ? 'No argument is left that can take a file'
    : 'Fill in the other arguments, and leave blank the one that should get the file'
}

/** Returns the first required argument for which a JSON array is too short. */
function findMissingArgument(method: MethodDescription, json: string): string | undefined {
  try {
    const args: unknown = JSON.parse(json)
    if (!Array.isArray(args) || method.raw) return undefined
    return parametersOf(method).find(({ optional }, index) => !optional && index >= args.length)?.name
  } catch {
    // The gateway explains what is wrong with the JSON
    return undefined
  }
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
