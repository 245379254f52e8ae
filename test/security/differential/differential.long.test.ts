import assert from 'node:assert/strict'
import { join } from 'node:path'
import { temporaryFolder } from '../../helpers/folder.ts'
import { describeOnLinux } from '../../helpers/linux.ts'
import { Random, SEED } from '../../helpers/random.ts'
import { itWithC } from '../../helpers/tools.ts'
import { compileProgram, Program } from '../../system/peers/program.ts'
import { Scene } from '../scene.ts'
import type { Level } from './authenticators.ts'
import { type AskC, type Counts, Script } from './script.ts'

/** The number of scripts for `C` and for `zauth`. The classes get three times as many. */
const SCRIPT_COUNT = Number(process.env.AUTH_SCRIPTS ?? 15)

describeOnLinux('authentication in generated scripts', function () {
  this.timeout(SCRIPT_COUNT * 40_000)
  let scene: Scene
  // The scripts cause warnings on purpose, and `Scene` keeps them from being printed
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  async function runScripts(level: Level, count: number, askC: AskC | null): Promise<Counts> {
    const counts = { attempts: 0, accepted: 0, comparedWithC: 0, inSharedDomain: 0 }
    const random = new Random(SEED + level.length)
    for (let index = 0; index < count; index++)
      await new Script({ level, random: random.fork(), folder: temporaryFolder(), askC, counts }).run()
    const { attempts, accepted, inSharedDomain } = counts
    assert.ok(Math.min(accepted, attempts - accepted, inSharedDomain) > attempts / 20, JSON.stringify(counts))
    return counts
  }

  for (const level of ['C', 'zauth'] as const)
    itWithC(
      `admits through ${level} the same clients as libczmq's zauth, and as the guide says`,
      async () => {
        const peer = new Program(compileProgram(join(import.meta.dirname, 'zauth.c')), [])
        try {
          const askC: AskC = async (...fields) => (await peer.ask(fields.join('\t'))).split('\t')
          const { attempts, comparedWithC } = await runScripts(level, SCRIPT_COUNT, askC)
          assert.ok(comparedWithC > attempts / 2)
        } finally {
          await peer.end()
        }
      },
    )

  it('admits through the classes the clients that the guide says, also with several servers in a domain', async () => {
    await runScripts('classes', 3 * SCRIPT_COUNT, null)
  })
})
