// Remembers where the user has left each view: its filter and order, the scroll position, and the focused link.

import { useLayoutEffect, useRef } from 'preact/hooks'
import { hrefOf, type Route, subjectOf } from './route.ts'
import { readItem, writeItem } from './storage.ts'

interface Place {
  readonly href: string
  readonly scrollY: number
  /** The target of the focused link, and its position among the links with that target. */
  readonly link: { readonly href: string; readonly index: number } | null
}

const PLACES_ITEM = 'czmq-places'

const placesBySubject = new Map<string, Place>(JSON.parse(readItem(PLACES_ITEM) ?? '[]'))

/** Returns the URL of a view as it was left, for the tabs. */
export function lastHrefOf(route: Route): string {
  return placesBySubject.get(subjectOf(route))?.href ?? hrefOf(route.view, route.query)
}

function findLinks(href: string): HTMLAnchorElement[] {
  return [...document.querySelectorAll<HTMLAnchorElement>('main a')].filter((each) => each.href === href)
}

function readPlace({ view, query }: Route): Place {
  const focused = document.activeElement
  const link =
    focused instanceof HTMLAnchorElement
      ? { href: focused.href, index: findLinks(focused.href).indexOf(focused) }
      : null
  return { href: hrefOf(view, query), scrollY, link }
}

/** Returns to the place at which a view was left. A new view begins at its top, as after a page load. */
function restorePlace(route: Route): void {
  const place = placesBySubject.get(subjectOf(route))
  const { scrollY = 0, link = null } = place?.href === hrefOf(route.view, route.query) ? place : {}
  const target = (link && findLinks(link.href)[link.index]) ?? document.querySelector('main')
  target?.focus({ preventScroll: true })
  scrollTo(0, scrollY)
}

/** Keeps the place of each view, also across a reload. It is restored once the view's content has loaded. */
export function usePlaces(route: Route, { isLoaded }: { isLoaded: boolean }): void {
  const subject = subjectOf(route)
  const settled = useRef(placesBySubject.has(subject) ? null : subject)

  useLayoutEffect(() => {
    history.scrollRestoration = 'manual'
    const save = (): void => {
      if (settled.current === subject) placesBySubject.set(subject, readPlace(route))
      writeItem(PLACES_ITEM, JSON.stringify([...placesBySubject]))
    }
    // popstate precedes hashchange, at which the next view is rendered
    const removed = new AbortController()
    for (const type of ['popstate', 'pagehide']) addEventListener(type, save, { signal: removed.signal })
    return () => removed.abort()
  }, [route])

  useLayoutEffect(() => {
    if (settled.current === subject) return
    settled.current = isLoaded ? subject : null
    if (isLoaded) restorePlace(route)
  }, [subject, isLoaded])
}
