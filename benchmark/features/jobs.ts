import type { Job } from './job.ts'
import { PACKAGE_JOBS } from './packages.ts'
import { SOCKET_JOBS } from './sockets.ts'
import { TASK_JOBS } from './tasks.ts'

/** All jobs, by the titles of their rows. */
export const JOBS: Readonly<Record<string, Job>> = { ...SOCKET_JOBS, ...TASK_JOBS, ...PACKAGE_JOBS }
