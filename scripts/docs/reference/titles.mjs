// For typedoc: pages of the guide have the names of their headings. typedoc would take them from a preamble, which forges show as a table.

import { Converter } from 'typedoc'

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.converter.on(Converter.EVENT_CREATE_DOCUMENT, (_context, document) => {
    const [first] = document.content
    const heading = /^# (.+)$/m.exec(first?.text ?? '')
    if (heading?.[1]) document.name = heading[1]
  })
}
