// A typedoc plugin that lets the search find members by qualified names, such as `Push.send` or `zcert.save`.

import { IndexEvent, ReflectionKind } from 'typedoc'

const PARENT_KINDS = ReflectionKind.SomeModule | ReflectionKind.ClassOrInterface

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.renderer.on(IndexEvent.PREPARE_INDEX, ({ searchResults, searchFields, searchFieldWeights }) => {
    searchFieldWeights.qualified = 10
    for (const [index, member] of searchResults.entries()) {
      if (!member.parent?.kindOf(PARENT_KINDS)) continue
      const isExport = member.parent.kindOf(ReflectionKind.Module)
      const qualified = isExport ? member.name : `${member.parent.name}.${member.name}`
      // The search gives frequent terms a lower score. The underscore makes this term unique, because no
      // comment contains it
      searchFields[index] = { ...searchFields[index], qualified: `${qualified}_` }
      // The search matches substrings, so `zcert.save` also finds `zcert.savePublic`. Rank the shortest name
      // first
      member.relevanceBoost = 10 / qualified.length
    }
  })
}
