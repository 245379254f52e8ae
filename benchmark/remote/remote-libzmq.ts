import { context } from 'czmq'
import type { Contestant } from './contestant.ts'
import { createContestant } from './czmq-remote.ts'

/** `@czmq/remote` without direct connections, as on systems other than Linux. */
export const contestant: Contestant = createContestant({ context })
