import type { VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Views } from '../../src/http/dashboard/views.ts'
import type { Introspection } from '../../src/interface/introspection.ts'
import { ApiError } from '../api.ts'
import { InstanceLink, Notice, Text } from '../components/text.tsx'
import { useDraft } from '../drafts.ts'
import { escapeControls, formatOutage } from '../format.ts'
import { usePolling } from '../polling.ts'
import { changeQuery, hrefOf, type Query } from '../route.ts'
import { CallForm } from './call-form.tsx'
import { type Callee, calleeHeaders, pathOf } from './request.ts'

const listInterval = (): number => 2000
/** Each of these requests is a call of the service, so they are rarer. */
const descriptionInterval = (): number => 5000

export function Calls({ query, downCallees }: { query: Query; downCallees: Views['callees'] }): VNode {
  const [typed, changeTyped] = useDraft('token', { token: '' })
  // The service gets a token only once it is complete
  const [token, setToken] = useState(typed.token)
  const form = useRef<HTMLDivElement>(null)
  const listed = usePolling<{ interface: string; services: string[] }[]>({
    path: 'services',
    subject: '',
    interval: listInterval,
  })
  const interfaces = listed.value ?? []
  const name = query.interface
  const callee: Callee = { interface: name ?? '', instance: query.instance ?? '', token }
  const about = usePolling<Introspection>({
    path: name === undefined ? null : pathOf(name, '$meta'),
    subject: JSON.stringify([name, callee.instance]),
    headers: calleeHeaders(callee),
    interval: descriptionInterval,
  })

  // The header reports a gateway that does not respond
  const failure = [listed.error, about.error].find((each) => each instanceof ApiError)
  const known = about.value
  const methods = new Map(Object.entries(known?.methods ?? {}))
  const members = [...methods.keys(), ...(known?.attributes ?? [])]
  const member = query.method ?? ''

  // Put a default choice into the URL, so that it stays when the lists change
  const defaults = { interface: name ?? interfaces[0]?.interface, method: query.method ?? members[0] }
  useLayoutEffect(() => {
    if (defaults.interface !== name || defaults.method !== query.method) changeQuery(defaults)
  })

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
              value={typed.token}
              onInput={({ currentTarget }) => changeTyped({ token: currentTarget.value })}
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
                onClick={() => revealForm(form.current)}
              >
                <Text>{each}</Text>
              </a>
            ))}
          </nav>
        </div>
        <div class="stack" ref={form}>
          {downCallees.map(({ name: instance, down }) => (
            <Notice key={instance}>
              <InstanceLink name={instance} /> is down. {down && `${formatOutage(down)}.`}
            </Notice>
          ))}
          {failure && (
            <Notice>
              <Text>{failure.message}</Text>
            </Notice>
          )}
          {members.includes(member) ? (
            <CallForm
              key={JSON.stringify([name, callee.instance, member])}
              callee={callee}
              name={member}
              method={methods.get(member)}
            />
          ) : (
            !failure && (
              <p class="card empty">{emptyText({ isListed: listed.value !== null, name, known })}</p>
            )
          )}
        </div>
      </div>
    </>
  )
}

/** Scrolls to the form if it is below the list of methods, as in a narrow window. */
function revealForm(form: HTMLElement | null): void {
  const list = form?.previousElementSibling
  if (form && list && form.getBoundingClientRect().top > list.getBoundingClientRect().top)
    form.scrollIntoView()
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
