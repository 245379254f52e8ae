import type { Edit } from './edits.ts'
import type { Statement } from './statement.ts'

/** Matches a line that brings up an interface, a protocol or a neighbour. */
const ENABLING_LINE = /^(no|undo) (neighbor \S+ )?shutdown\b/

/**
 * Moves the lines that bring something up to the end. Otherwise a port would forward traffic before it has
 * its access list and VLAN, and would stay that way if a later line is refused.
 */
export function moveEnablingLast(edits: readonly Edit[], running: readonly Statement[]): Edit[] {
  const others = dropEnabling(edits, running)
  const enabling = keepEnabling(edits)
  const last = others.at(-1)
  const next = enabling[0]
  if (last?.inside === undefined || next?.inside === undefined || last.line !== next.line)
    return [...others, ...enabling]
  // Avoid entering the same block twice in a row
  return [...others.slice(0, -1), { ...last, inside: [...last.inside, ...next.inside] }, ...enabling.slice(1)]
}

function isEnabling({ line, isPinned }: Edit): boolean {
  return !isPinned && ENABLING_LINE.test(line)
}

function keepEnabling(edits: readonly Edit[]): Edit[] {
  return edits.flatMap((edit) => {
    if (edit.inside === undefined) return isEnabling(edit) ? [edit] : []
    const inside = keepEnabling(edit.inside)
    return inside.length === 0 ? [] : [{ line: edit.line, statement: edit.statement, inside }]
  })
}

/**
 * Removes the enabling lines. A new block is kept even if it becomes empty, because other lines may refer to
 * it.
 */
function dropEnabling(edits: readonly Edit[], running: readonly Statement[]): Edit[] {
  let blocks: Map<string, Statement> | undefined
  return edits.flatMap((edit) => {
    if (edit.inside === undefined) return isEnabling(edit) ? [] : [edit]
    if (keepEnabling(edit.inside).length === 0) return [edit]
    blocks ??= new Map(running.map((each) => [each.key, each]))
    const present = blocks.get(edit.statement.key)
    const inside = dropEnabling(edit.inside, present?.children ?? [])
    return inside.length === 0 && present !== undefined ? [] : [{ ...edit, inside }]
  })
}
