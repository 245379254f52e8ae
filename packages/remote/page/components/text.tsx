import type { ComponentChildren, VNode } from 'preact'
import type { State } from '../../src/http/dashboard/views.ts'
import { visible } from '../format.ts'
import { hrefOf } from '../route.ts'

/** Text from a service. It may run from right to left, but cannot turn the text around it. */
export function Text({ children }: { children: string }): VNode {
  return <bdi>{visible(children)}</bdi>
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

export function InstanceLink({ name }: { name: string }): VNode {
  return (
    <a href={hrefOf('instance', { name })}>
      <Text>{name}</Text>
    </a>
  )
}

/** How to get the metrics that an instance lacks. */
export function MetricsHint(): VNode {
  return (
    <>
      No metrics. Start its daemon with <code>metrics: true</code> or <code>--metrics</code>.
    </>
  )
}
