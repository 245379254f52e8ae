import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Introspection } from '../../src/interface/introspection.ts'
import { getJson, toError } from '../api.ts'
import { Notice, Text } from '../components/text.tsx'
import { escapeControls } from '../format.ts'
import { changeQuery, hrefOf, type Query } from '../route.ts'
import { CallForm } from './call-form.tsx'
import { type Callee, calleeHeaders, pathOf } from './request.ts'

const RETRY_DELAY_MS = 5000

export function Calls({ query }: { query: Query }): VNode {
  const [token, setToken] = useState('')
  const listed = useJson<{ interface: string; services: string[] }[]>('services', {})
  const interfaces = listed instanceof Error ? [] : (listed ?? [])
  const name = query.interface ?? interfaces[0]?.interface
  const callee: Callee = { interface: name ?? '', instance: query.instance ?? '', token }
  const about = useJson<Introspection>(
    name === undefined ? null : pathOf(name, '$meta'),
    calleeHeaders(callee),
  )
  const failure = [listed, about].find((each) => each instanceof Error)
  const known = about instanceof Error ? null : about
  const methods = new Map(Object.entries(known?.methods ?? {}))
  const members = [...methods.keys(), ...(known?.attributes ?? [])]
  const member = query.method ?? members[0] ?? ''
  return (
    <>
      <div class="title">
        <h1>Calls</h1>
      </div>
      <div class="calls">
        <div class="card form">
          <Choice
            label="Interface"
            value={callee.interface}
            options={interfaces.map((each) => each.interface)}
            change={(value) => changeQuery({ interface: value, instance: '', method: '' })}
          />
          <Choice
            label="Instance"
            value={callee.instance}
            options={['', ...(interfaces.find((each) => each.interface === name)?.services ?? [])]}
            change={(value) => changeQuery({ interface: name, instance: value })}
          />
          <label>
            <span>
              Token <span class="muted">optional</span>
            </span>
            <input
              type="password"
              name="token"
              autocomplete="off"
              onChange={({ currentTarget }) => setToken(currentTarget.value)}
            />
          </label>
          {known?.docstring && (
            <p class="muted">
              <Text>{known.docstring}</Text>
            </p>
          )}
          <nav class="members" aria-label="Methods">
            {members.map((each) => (
              <a
                key={each}
                href={hrefOf('calls', { ...query, interface: name, method: each })}
                aria-current={each === member ? 'true' : undefined}
              >
                <Text>{each}</Text>
              </a>
            ))}
          </nav>
        </div>
        <div class="stack">
          {failure && (
            <Notice>
              <Text>{failure.message}</Text>
            </Notice>
          )}
          {members.includes(member) ? (
            <CallForm key={`${name} ${member}`} callee={callee} name={member} method={methods.get(member)} />
          ) : (
            !failure && <p class="card empty">{emptyText({ isListed: listed !== null, name, known })}</p>
          )}
        </div>
      </div>
    </>
  )
}

function emptyText({
  isListed,
  name,
  known,
}: {
  isListed: boolean
  name: string | undefined
  known: unknown
}): string {
  if (known) return 'The interface has no such method.'
  return isListed && name === undefined ? 'No interface is provided at present.' : 'Loading…'
}

interface ChoiceProps {
  label: string
  value: string
  options: readonly string[]
  change(value: string): void
}

/**
 * A drop-down list. The value from the URL stays selected even if it is not registered, so that a call is
 * never silently redirected.
 */
function Choice({ label, value, options, change }: ChoiceProps): VNode {
  return (
    <label>
      {label}
      <select
        name={label.toLowerCase()}
        value={value}
        onChange={({ currentTarget }) => change(currentTarget.value)}
      >
        {(options.includes(value) ? options : [value, ...options]).map((each) => (
          <option key={each} value={each}>
            {each === '' ? 'Any' : escapeControls(each)}
          </option>
        ))}
      </select>
    </label>
  )
}

/**
 * Fetches JSON, and returns null while loading. If only the headers change, the previous value stays, so that
 * a form keeps its input.
 */
function useJson<Value>(path: string | null, headers: Record<string, string>): Value | Error | null {
  const [loaded, setLoaded] = useState<{ path: string; value: Value | Error } | null>(null)
  useEffect(() => {
    if (path === null) return undefined
    const unmounted = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const load = async (): Promise<void> => {
      const value = await getJson<Value>(path, unmounted.signal, headers).catch(toError)
      if (unmounted.signal.aborted) return
      setLoaded({ path, value })
      if (value instanceof Error) timer = setTimeout(() => void load(), RETRY_DELAY_MS)
    }
    void load()
    return () => {
      unmounted.abort()
      clearTimeout(timer)
    }
  }, [path, JSON.stringify(headers)])
  return loaded?.path === path ? loaded.value : null
}
