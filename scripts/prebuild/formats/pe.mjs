// Inspects Windows binaries with mingw-w64's objdump.

import { run, SetupError, shortenOutput } from '../../setup/machine.mjs'

/** The DLLs that every Windows installation has. */
const SYSTEM_DLLS = [
  'KERNEL32.dll',
  'msvcrt.dll',
  'WS2_32.dll',
  'IPHLPAPI.DLL',
  'ADVAPI32.dll',
  'RPCRT4.dll',
  'USER32.dll',
]

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @param {import('../targets.mjs').Target} target
 * @param {string} file
 * @returns {import('../targets.mjs').Inspection}
 */
export function inspectWindows(machine, target, file) {
  const outcome = run(machine, target.compiler.tool(machine, target, 'objdump'), ['-p', file], {
    LC_ALL: 'C',
  })
  if (!outcome.ok) throw new SetupError(`objdump failed:\n${shortenOutput(outcome.problem)}`)
  if (!outcome.output.includes('file format pei-x86-64'))
    throw new SetupError(`${file} was not built for x64`)
  const needs = [...outcome.output.matchAll(/DLL Name: (\S+)/g)].map(([, name = '']) => name)
  const foreign = needs.filter((name) => !SYSTEM_DLLS.includes(name))
  if (foreign.length > 0)
    throw new SetupError(`${file} depends on libraries that users may not have: ${foreign.join(', ')}`)
  const [, names = ''] = outcome.output.split('[Ordinal/Name Pointer] Table')
  const exported = [...names.matchAll(/^\s+\[ *\d+\] (?:\+base\[ *\d+\] +\w+ )?(\w+)$/gm)].map(
    ([, name = '']) => name,
  )
  return { needs, requires: {}, exported }
}
