import { type Outcome, runChild } from '../../helpers/child.ts'

/** A program whose context or process has begun to end. */
export interface EndingProgram {
  /** The monotonic time in nanoseconds at which the end began. */
  readonly since: bigint
  readonly outcome: Promise<Outcome>
  /** Resolves when the program has written to stderr, or has exited. */
  readonly reported: Promise<void>
}

/** Starts a program of this folder with `plan` as its argument, and resolves when it has called `reportEnd`. */
export function startUntilEnd(program: string, plan: object): Promise<EndingProgram> {
  return new Promise((resolve, reject) => {
    let reported: Promise<void>
    const outcome = runChild(`test/zctx/endings/${program}`, {
      args: [JSON.stringify(plan)],
      execArgv: ['--expose-gc'],
      onStart: (child) => {
        reported = new Promise((resolve) => child.stderr?.once('data', resolve).once('close', resolve))
      },
      onOutput: (stdout) => {
        if (stdout.endsWith('\n')) resolve({ since: BigInt(stdout), outcome, reported })
      },
    })
    outcome.then(({ stderr }) => reject(new Error(`The program has exited too early: ${stderr}`)), reject)
  })
}
