import type { Edit } from './edits.ts'
import type { Statement } from './statement.ts'

/** Brings up an interface, a protocol or a neighbour. */
const ENABLING = /^(no|undo) (neighbor \S+ )?shutdown\b/

/**
 * Moves the lines that bring something up behind all others. Otherwise a port would forward before it has its access list and its
 * VLAN, and would stay so if a later line is refused.
 */
export function enablingLast(edits: readonly Edit[], running: readonly Statement[]): Edit[] {
  const others = withoutEnabling(edits, running)
  const enabling = onlyEnabling(edits)
  const [last, next] = [others.at(-1), enabling[0]]
  if (last?.inside === undefined || next?.inside === undefined || last.line !== next.line)
    return [...others, ...enabling]
  // The block need not be entered twice in a row
  return [...others.slice(0, -1), { ...last, inside: [...last.inside, ...next.inside] }, ...enabling.slice(1)]
}

function onlyEnabling(edits: readonly Edit[]): Edit[] {
  return edits.flatMap((edit) => {
    if (edit.inside === undefined) return ENABLING.test(edit.line) ? [edit] : []
    const inside = onlyEnabling(edit.inside)
    return inside.length === 0 ? [] : [{ line: edit.line, statement: edit.statement, inside }]
  })
}

/** A new block stays even if nothing is left in it, because other lines may refer to it. */
function withoutEnabling(edits: readonly Edit[], running: readonly Statement[]): Edit[] {
  let blocks: Map<string, Statement> | undefined
  return edits.flatMap((edit) => {
    if (edit.inside === undefined) return ENABLING.test(edit.line) ? [] : [edit]
    if (onlyEnabling(edit.inside).length === 0) return [edit]
    blocks ??= new Map(running.map((each) => [each.key, each]))
    const present = blocks.get(edit.statement.key)
    const inside = withoutEnabling(edit.inside, present?.children ?? [])
    return inside.length === 0 && present !== undefined ? [] : [{ ...edit, inside }]
  })
}
