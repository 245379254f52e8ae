import type { ComponentChildren, VNode } from 'preact'
import type { DownSince, InstanceRow, State } from '../../src/http/dashboard/views.ts'
import { escapeControls, formatOutage } from '../format.ts'
import { hrefOf } from '../route.ts'

/** Untrusted text from a service. It is isolated, so right-to-left text cannot reorder its surroundings. */
export function Text({ children }: { children: string }): VNode {
  return <bdi>{escapeControls(children)}</bdi>
}

/** Reports that something has failed. */
export function Notice({ children }: { children: ComponentChildren }): VNode {
  return (
    <p class="notice" role="alert">
      {children}
    </p>
  )
}

const LABELS: Record<State, string> = {
  down: 'Down',
  failing: 'Failing',
  warning: 'Warning',
  unknown: 'Unknown',
  checking: 'Checking',
  up: 'Up',
  gone: 'Gone',
}

export function StateBadge({ state }: { state: State }): VNode {
  return <span class={`badge ${state}`}>{LABELS[state]}</span>
}

interface NoteProps {
  note: string
  down: DownSince | null
  cause?: string
  look: string
}

/** Explains the state of an instance or a nameserver, including the start of an outage. */
export function Note({ note, down, cause, look }: NoteProps): VNode | null {
  if (note === '' && down === null) return null
  return (
    <p class={look}>
      {down && <strong>{formatOutage(down)}. </strong>}
      <Text>{note}</Text>
      {cause && (
        <>
          . Most frequent error:{' '}
          <strong>
            <Text>{cause}</Text>
          </strong>
        </>
      )}
    </p>
  )
}

/** Returns the title of an instance: its name, or its interfaces if the name was generated. */
export function titleOf({ name, isUnnamed, interfaces }: InstanceRow): string {
  return isUnnamed && interfaces.length > 0 ? interfaces.join(', ') : name
}

export function Tags({ tags }: { tags: readonly string[] }): VNode {
  return (
    <span class="tags">
      {tags.map((each) => (
        <span class="tag" key={each}>
          <Text>{each}</Text>
        </span>
      ))}
    </span>
  )
}

export function InstanceLink({ name, title = name }: { name: string; title?: string }): VNode {
  return (
    <a href={hrefOf('instance', { name })}>
      <Text>{title}</Text>
    </a>
  )
}

/** Explains how to enable metrics. */
export function MetricsHint(): VNode {
  return (
    <>
      No metrics. Start its daemon with <code>metrics: true</code> or <code>--metrics</code>.
    </>
  )
}
