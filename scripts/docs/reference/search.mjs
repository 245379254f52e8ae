// For typedoc: the search finds a member by the name that one writes, `Push.send` or `zcert.save`, not only by `send`.

import { IndexEvent, ReflectionKind } from 'typedoc'

const OWNERS = ReflectionKind.SomeModule | ReflectionKind.ClassOrInterface

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.renderer.on(IndexEvent.PREPARE_INDEX, ({ searchResults, searchFields, searchFieldWeights }) => {
    searchFieldWeights.qualified = 10
    for (const [index, member] of searchResults.entries()) {
      if (!member.parent?.kindOf(OWNERS)) continue
      const isExport = member.parent.kindOf(ReflectionKind.Module)
      const qualified = isExport ? member.name : `${member.parent.name}.${member.name}`
      // The suffix makes a term that no comment has: a term scores less the more often it occurs
      searchFields[index] = { ...searchFields[index], qualified: `${qualified}_` }
      // The search matches parts of terms, so `zcert.save` also finds `zcert.savePublic`. The shortest is the exact one.
      member.relevanceBoost = 10 / qualified.length
    }
  })
}
