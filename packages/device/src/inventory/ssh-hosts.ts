import { statSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join, resolve } from 'node:path'
import { STAT_OPTIONS } from '../../../shared/src/stat-options.ts'
import { readInventoryFile } from './file-text.ts'
import { expandGlob } from './glob.ts'
import { inventoryError, type Row, type Source } from './source.ts'

/**
 * Reads the host names from an ssh_config and the files that it includes. Addresses, users, keys and jump
 * hosts are left to ssh, which reads the same files.
 */
export function readSshHosts({ text, file }: Source): { rows: Row[]; sshConfig: string } {
  const sshConfig = resolve(file)
  const rows = new Map<string, Row>()
  const known = new Set([sshConfig])
  const read = (source: Source, path: readonly string[]) => {
    for (const [index, content] of source.text.split('\n').entries()) {
      const line = index + 1
      const { keyword, values } = parseConfigLine(content)
      if (keyword === 'host')
        for (const name of values)
          if (!/[*?!]/.test(name) && !rows.has(name))
            rows.set(name, { fields: { name }, line, file: source.file })
      if (keyword !== 'include') continue
      for (const included of values.flatMap(resolveInclude)) {
        // ssh also rejects recursive includes
        if (path.includes(included)) throw inventoryError(source, line, `${included} includes itself`)
        if (known.has(included)) continue
        known.add(included)
        read({ file: included, text: readInventoryFile(included) }, [...path, included])
      }
    }
  }
  read({ file, text }, [sshConfig])
  return { rows: [...rows.values()], sshConfig }
}

/** Splits a line into its lower-case keyword and its values, which may be quoted. */
function parseConfigLine(line: string): { keyword: string; values: string[] } {
  const [, keyword = '', rest = ''] = /^\s*(\w+)(?:\s*=\s*|\s+)(.*)$/.exec(line) ?? []
  const [content = ''] = /^(?:"[^"]*"|[^"#]|(?<=\S)#)*/.exec(rest) ?? []
  const values = [...content.matchAll(/"([^"]*)"|([^\s"]+)/g)].map(
    ([, quoted, plain = '']) => quoted ?? plain,
  )
  return { keyword: keyword.toLowerCase(), values }
}

/**
 * Resolves an `Include` pattern as ssh_config(5) specifies: relative paths start at `~/.ssh`, and missing
 * files are skipped. Like ssh, this takes the home folder from the user database, not from `HOME`.
 */
function resolveInclude(pattern: string): string[] {
  const { homedir } = userInfo()
  const path = pattern
    .replace(/\$\{(\w+)\}/g, (all, name: string) => process.env[name] ?? all)
    .replace(/^~(?=\/)/, homedir)
  return expandGlob(resolve(join(homedir, '.ssh'), path)).filter((file) =>
    statSync(file, STAT_OPTIONS).isFile(),
  )
}
