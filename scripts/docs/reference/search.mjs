// For typedoc: the search finds functions of namespaces by the name that one writes, `zsocket.bind`, not only by `bind`.

import { IndexEvent, ReflectionKind } from 'typedoc'

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.renderer.on(IndexEvent.PREPARE_INDEX, ({ searchResults, searchFields, searchFieldWeights }) => {
    searchFieldWeights.qualified = 1
    for (const [index, { name, parent }] of searchResults.entries())
      if (parent?.kindOf(ReflectionKind.Namespace))
        searchFields[index] = { ...searchFields[index], qualified: `${parent.name}.${name}` }
  })
}
