// Each view has a URL, with its state in the fragment: `#/instance?name=…`.

import { useEffect, useState } from 'preact/hooks'

const VIEWS = ['overview', 'instance', 'table', 'calls'] as const

export interface Route {
  readonly view: (typeof VIEWS)[number]
  readonly query: Readonly<Query>
}

export type Query = Record<string, string | undefined>

export function searchOf(query: Query): string {
  return String(
    new URLSearchParams(Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []))),
  )
}

export function hrefOf(view: Route['view'], query: Query = {}): string {
  const search = searchOf(query)
  return `#/${view === 'overview' ? '' : view}${search && `?${search}`}`
}

/** Returns a key for the subject of a view, which ignores its filter, order and page. */
export function subjectOf({ view, query }: Route): string {
  return `${view} ${query.name ?? query.title ?? ''}`
}

function currentRoute(): Route {
  const [, path, search] = /^#\/([^?]*)\??(.*)$/s.exec(location.hash) ?? []
  const view = VIEWS.find((each) => each === path) ?? 'overview'
  return { view, query: Object.fromEntries(new URLSearchParams(search)) }
}

/** Changes parameters of the current view, without a new entry in the browser's history. */
export function changeQuery(changes: Query): void {
  const { view, query } = currentRoute()
  history.replaceState(null, '', hrefOf(view, { ...query, ...changes }))
  dispatchEvent(new Event('hashchange'))
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute)
  useEffect(() => {
    const update = (): void => setRoute(currentRoute())
    addEventListener('hashchange', update)
    update()
    return () => removeEventListener('hashchange', update)
  }, [])
  return route
}
