// A copy of examples/deploy with keys, and the tools that read its files.

import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'

export const ROOT: string = join(import.meta.dirname, '../../..')
const TOOLS = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'czmq/deploy/bin')
const PACKAGES = { czmq: '.', '@czmq/remote': 'packages/remote', '@czmq/engine': 'packages/engine' }

/** The program that `.ci/install` has installed, or else the one in PATH. */
export function toolOf(name: string): string {
  return existsSync(join(TOOLS, name)) ? join(TOOLS, name) : name
}

export function hasTool(name: string): boolean {
  // Compose 1, which Debian 12 has, cannot print JSON
  if (name === 'docker-compose')
    return String(spawnSync(toolOf(name), ['config', '--help']).stdout).includes('--format')
  return spawnSync(toolOf(name), ['--help']).status === 0
}

/** Copies the example to a new folder, and runs `make-keys.sh` there. The folder `app` gets links to the built packages. */
export function copyExample(): string {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-deploy-'))
  const source = join(ROOT, 'examples/deploy')
  const own = ['keys', 'tarballs', 'app/node_modules'].map((each) => join(source, each))
  cpSync(source, folder, { recursive: true, filter: (path) => !own.includes(path) })
  const modules = join(folder, 'app/node_modules')
  for (const [name, path] of Object.entries(PACKAGES)) link(join(ROOT, path), join(modules, name))
  for (const name of ['remote', 'engine'])
    link(`../@czmq/${name}/dist/cli/main.js`, join(modules, `.bin/czmq-${name}`))
  const PATH = [dirname(process.execPath), process.env.PATH].join(delimiter)
  execFileSync('./make-keys.sh', ['app/node_modules/.bin/czmq-remote'], {
    cwd: folder,
    env: { ...process.env, PATH },
  })
  return folder
}

export function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true })
  symlinkSync(target, path)
}

export function write(path: string, content: string | Buffer, mode: number): string {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content, { mode })
  return path
}

export function readText(...path: string[]): string {
  return readFileSync(join(...path), 'utf8')
}

/** Runs a tool in the folder, and returns its output. Throws if it fails or warns. Neither Compose nor kubectl gets a server to talk to. */
export function runTool(folder: string, name: string, ...args: string[]): string {
  const env = { PATH: process.env.PATH, HOME: folder, DOCKER_HOST: `unix://${folder}/no-engine` }
  const { status, stdout, stderr } = spawnSync(toolOf(name), args, { cwd: folder, env, encoding: 'utf8' })
  if (status !== 0 || stderr !== '') throw new Error(`${name} has exited with ${status}: ${stdout}${stderr}`)
  return stdout
}
