import { spawnSync } from 'node:child_process'
import { describeWith } from '../../../test/helpers/describe-with.ts'
import { Engines, type StartOptions } from '../src/index.ts'
import { postponeKills } from './timers.ts'

const canRunPython = (code: string) => spawnSync('python3', ['-c', code]).status === 0
export const HAS_PYTHON: boolean = canRunPython('import sys; assert sys.version_info >= (3, 8)')
/** Returns whether python3 has a package, without spending time on importing it. */
export const hasPackage = (name: string): boolean =>
  canRunPython(`import importlib.util as u; assert u.find_spec("${name}")`)
export const HAS_NUMPY: boolean = canRunPython('import numpy')

/** Defines a suite whose tests share engines. */
export function describeEngines(
  title: string,
  options: StartOptions,
  body: (engines: () => Engines) => void,
): void {
  const isThere = options.language !== 'python' || HAS_PYTHON
  describeWith('python3', isThere, title, () => {
    let engines: Engines | undefined
    before(async () => {
      engines = await Engines.start(options)
    })
    after(() => engines?.close())
    postponeKills()
    body(() => {
      if (engines === undefined) throw new Error('The engines are not started yet')
      return engines
    })
  })
}
