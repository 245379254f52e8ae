// The controls of long lists, whose state is in the URL.

import type { ComponentChildren, VNode } from 'preact'
import type { Slice } from '../../src/http/dashboard/views.ts'
import { formatCount } from '../format.ts'
import { changeQuery } from '../route.ts'

export function Filter({ value = '', label }: { value: string | undefined; label: string }): VNode {
  return (
    <input
      class="filter"
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      onInput={({ currentTarget }) => changeQuery({ filter: currentTarget.value, offset: '' })}
    />
  )
}

/** Buttons for the other pages, if there are any. */
export function Pager({ slice: { rows, offset, limit, total } }: { slice: Slice<unknown> }): VNode | null {
  if (total <= limit) return null
  const button = (label: string, to: number): VNode => (
    <button
      type="button"
      aria-disabled={to < 0 || to >= total}
      onClick={({ currentTarget }) => turnPage(currentTarget, to)}
    >
      {label}
    </button>
  )
  return (
    <div class="pager sticky">
      <span>
        {formatCount(offset + 1)} to {formatCount(offset + rows.length)} of {formatCount(total)}
      </span>
      {button('Previous', offset - limit)}
      {button('Next', offset + limit)}
    </div>
  )
}

/** Shows another page from its beginning. The pager stays in view, and keeps the focus. */
function turnPage(button: HTMLElement, offset: number): void {
  changeQuery({ offset: offset > 0 ? String(offset) : '' })
  const list = button.closest('.card')
  if (list && list.getBoundingClientRect().top < 0) list.scrollIntoView()
}

/** A scrolling region. It is focusable, so that it can be scrolled with the keyboard. */
export function Scrollable({ label, children }: { label: string; children: ComponentChildren }): VNode {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: WCAG asks for it in regions that scroll
    <section class="scrollable" aria-label={label} tabIndex={0}>
      {children}
    </section>
  )
}
