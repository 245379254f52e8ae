// A typedoc plugin that requires a comment on each export and method of all packages. typedoc's own check
// also requires one on every field, so it is applied only to czmq.

import { Application, ReflectionKind } from 'typedoc'

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.on(Application.EVENT_VALIDATE_PROJECT, (project) => {
    for (const reflection of Object.values(project.reflections)) {
      if (!reflection.isDeclaration() || reflection.isReference() || reflection.flags.isExternal) continue
      if (!reflection.parent?.kindOf(ReflectionKind.Module) && !reflection.kindOf(ReflectionKind.Method))
        continue
      if ([reflection, ...reflection.getAllSignatures()].some((each) => each.hasComment())) continue
      app.logger.validationWarning(`${reflection.getFriendlyFullName()} has no comment`)
    }
  })
}
