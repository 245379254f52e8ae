import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { current, type DaemonOptions, invoke } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a cleanup that needs more than a second', () => {
  const { daemon: start, context } = useFixtures()

  /** Closes a daemon whose only session must still save. */
  async function closeWhileSaving(options: Partial<DaemonOptions>) {
    const state = { isSaved: false, saving: Promise.resolve() }
    const save = async (): Promise<void> => {
      // With two timers, a stall cannot end this wait before the daemon has begun its own
      await setTimeout(100)
      await setTimeout(1100)
      state.isSaved = true
    }
    const close = (): Promise<void> => {
      state.saving = save()
      return state.saving
    }

    const daemon = await start(options)
    daemon.provide('com.foo.cart', { open: () => void current().track({ close }) })
    await invoke(context().connect(daemon.address, 'com.foo.cart'), 'open')
    let wasSavedAtClose = false
    const warnings = await collectWarnings(async () => {
      await daemon.close()
      wasSavedAtClose = state.isSaved
    })
    return { state, wasSavedAtClose, warnings: warnings.map(({ message }) => message) }
  }

  it('causes a warning, and ends if the program awaits its promise after close()', async () => {
    const { state, wasSavedAtClose, warnings } = await closeWhileSaving({ grace: 0 })
    assert.equal(wasSavedAtClose, false)
    assert.match(warnings.join(), /keep their promises, and await them after close\(\)$/)

    await state.saving
    assert.equal(state.isSaved, true)
  })

  it('ends before close() resolves with the default grace', async () => {
    const { wasSavedAtClose, warnings } = await closeWhileSaving({ grace: undefined as never })
    assert.deepEqual({ wasSavedAtClose, warnings }, { wasSavedAtClose: true, warnings: [] })
  })
})
