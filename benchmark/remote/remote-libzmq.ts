import { context } from 'czmq'
import type { Contestant } from './contestant.ts'
import { contestantWith } from './czmq-remote.ts'

/** `@czmq/remote` without direct connections, as on systems other than Linux. */
export const contestant: Contestant = contestantWith({ context })
