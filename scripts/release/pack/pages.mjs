// Checks that a published page is true for a reader who has only the package.

/** A note that the package is not published. */
const UNPUBLISHED_NOTE = /Until (?:czmq is|those are) published|not (?:published|on npm) yet/g
/** A command that runs a file of the repository, or a script that the published package.json lacks. */
const REPOSITORY_COMMAND =
  /\b(?:node|tsx|python3?) ((?:examples|build|packages|scripts)\/[\w./-]+\w)|\bnpm run (?!build:native)[\w:-]+|\.\.\/czmq\b/g
const CODE_BLOCK = /^```.*?^```$/gms
const COMMENT = /<!--.*?-->/gs

/**
 * @param {string} text
 * @param {string[]} entries the files of the package
 * @returns {string[]} the notes and commands that apply only to a clone of the repository
 */
export function findCloneAssumptions(text, entries) {
  const paragraphs = text.replace(CODE_BLOCK, '').replace(COMMENT, '').split('\n\n')
  const addressedToUsers = [
    ...(text.match(CODE_BLOCK) ?? []),
    ...paragraphs.filter((each) => !/\b(?:clone|repository)\b/.test(each)),
  ]
  const commands = [...addressedToUsers.join('\n').matchAll(REPOSITORY_COMMAND)]
    .filter(([, file]) => file === undefined || !entries.includes(file))
    .map(([command]) => command)
  return [...(text.match(UNPUBLISHED_NOTE) ?? []), ...commands]
}
