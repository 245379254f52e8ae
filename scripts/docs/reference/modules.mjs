// A typedoc plugin that names each module as users import it, such as `@czmq/remote/http`.

import { Converter, ReflectionKind } from 'typedoc'

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (_context, reflection) => {
    if (!reflection.kindOf(ReflectionKind.Module)) return
    reflection.name = reflection.name
      .replace(/^src\b/, 'czmq')
      .replace(/^packages\/(\w+)\/src\b/, '@czmq/$1')
      .replace(/\/index$/, '')
  })
}
