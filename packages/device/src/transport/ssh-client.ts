import { execFile } from 'node:child_process'

/** What `ssh` printed, and whether it ended with 0. */
export interface Printed {
  readonly ok: boolean
  readonly stdout: string
  readonly stderr: string
}

/** Runs `ssh` for something other than a connection. Resolves to null if it is not installed. */
export function runSsh(args: readonly string[], env: NodeJS.ProcessEnv): Promise<Printed | null> {
  return new Promise((resolve, reject) => {
    execFile('ssh', args, { env, windowsHide: true, maxBuffer: 64 << 20 }, (error, stdout, stderr) => {
      if (error?.code === 'ENOENT') resolve(null)
      else if (typeof error?.code === 'string') reject(error)
      else resolve({ ok: error === null, stdout, stderr })
    })
  })
}

const facts = new Map<string, Promise<Printed | null>>()

/** Asks the client about itself, once for each PATH. */
function factOf(...args: string[]): Promise<Printed | null> {
  const { PATH, SystemRoot, ProgramData } = process.env
  const key = JSON.stringify([PATH, args])
  const fact = facts.get(key) ?? runSsh(args, { PATH, SystemRoot, ProgramData })
  facts.set(key, fact)
  fact.catch(() => facts.delete(key))
  return fact
}

/** The version as a number, 902 for OpenSSH 9.2. A client that does not say it counts as the newest. */
export async function sshVersion(): Promise<number> {
  const [, major, minor] = /OpenSSH\D*(\d+)\.(\d+)/.exec((await factOf('-V'))?.stderr ?? '') ?? []
  return major === undefined ? Number.POSITIVE_INFINITY : Number(major) * 100 + Number(minor)
}

/** The algorithms of a kind that the client has, whether it offers them or not. */
export async function sshAlgorithms(kind: 'kex' | 'key' | 'cipher' | 'mac'): Promise<string[]> {
  return (await factOf('-Q', kind))?.stdout.split(/\s+/) ?? []
}

/** The client's settings without any configuration. */
export async function sshDefaults(): Promise<SshValues> {
  return valuesOf((await factOf('-G', '-F', 'none', 'host'))?.stdout ?? '')
}

/** The values of each option, by its name in lower case. */
export type SshValues = ReadonlyMap<string, readonly string[]>

/** Reads what `ssh -G` prints. */
export function valuesOf(text: string): SshValues {
  const values = new Map<string, string[]>()
  for (const line of text.split(/\r?\n/)) {
    const [name = '', value = ''] = line.split(/ (.*)/)
    values.set(name, [...(values.get(name) ?? []), value])
  }
  return values
}
