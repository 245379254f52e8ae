// Reads the deployment files, and prepares the mounts that each platform would provide.

import assert from 'node:assert/strict'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { link, readText, runTool, write } from './files.ts'
import { ADDRESSES, MACHINES, type Machine, type Mount, type Unit } from './sandbox.ts'

/** A user id from systemd's range for `DynamicUser`. */
const DYNAMIC_USER = 61_184

function makeFolder(folder: string, user: number): string {
  const made = mkdtempSync(join(folder, 'mount-'))
  chownSync(made, user, user)
  return made
}

function writableMount(folder: string, user: number, target: string): Mount {
  return { source: makeFolder(folder, user), target, isWritable: true }
}

function expand(word: string, pattern: RegExp, variables: Record<string, string>): string {
  return word.replace(pattern, (_, name: string) => variables[name] ?? assert.fail(`${name} is not set`))
}

/** The `NAME=value` lines of a unit file or an environment file. */
function assignmentsOf(text: string): [string, string][] {
  const lines = text.replaceAll('\\\n', ' ').matchAll(/^(\w+)="?(.*?)"?$/gm)
  return [...lines].map(([, name = '', value = '']) => [name, value])
}

function systemdUnit(folder: string, role: string, machine: Machine): Unit {
  const settings = assignmentsOf(readText(folder, `systemd/czmq-${role}.service`))
  const valuesOf = (name: string): string[] => settings.flatMap(([key, value]) => (key === name ? value : []))
  assert.deepEqual(['DynamicUser', 'WorkingDirectory'].flatMap(valuesOf), ['yes', '/opt/czmq'])
  const {
    HOST = '',
    PEER = '',
    ...others
  } = Object.fromEntries(assignmentsOf(readText(folder, 'systemd/czmq.env')))
  const CREDENTIALS_DIRECTORY = `/run/credentials/czmq-${role}.service`
  const place = machine === 'a' ? { HOST, PEER } : { HOST: PEER, PEER: HOST }
  const environment = { ...others, ...place, CREDENTIALS_DIRECTORY }
  const credentials = makeFolder(folder, DYNAMIC_USER)
  for (const [name = '', path = ''] of valuesOf('LoadCredential').map((each) => each.split(':'))) {
    const content = readText(path.replace('/etc/czmq', join(folder, 'keys')))
    chownSync(write(join(credentials, name), content, 0o400), DYNAMIC_USER, 0)
  }
  const writable = ['/tmp', ...valuesOf('StateDirectory').map((each) => `/var/lib/${each}`)]
  const mounts = [
    { source: credentials, target: CREDENTIALS_DIRECTORY },
    ...readdirSync(join(folder, 'keys')).map((each) => ({
      source: join(folder, 'keys', each),
      target: `/etc/czmq/${each}`,
    })),
    ...writable.map((each) => writableMount(folder, DYNAMIC_USER, each)),
  ]
  const command = valuesOf('ExecStart')
    .flatMap((each) => each.split(/\s+/))
    .map((each) => expand(each, /\$\{(\w+)\}/g, environment))
  return { role, machine, command, environment, user: DYNAMIC_USER, mounts }
}

export function systemdUnits(folder: string): Unit[] {
  return [
    ...['names', 'stock'].flatMap((role) => MACHINES.map((machine) => systemdUnit(folder, role, machine))),
    systemdUnit(folder, 'gateway', 'a'),
    systemdUnit(folder, 'engines', 'b'),
  ]
}

/** The variables that the Dockerfile sets. */
function imageEnvironment(folder: string): Record<string, string> {
  const dockerfile = readText(folder, 'Dockerfile')
  assert.match(dockerfile, /^WORKDIR \/opt\/czmq$/m)
  return Object.fromEntries(
    [...dockerfile.matchAll(/^ENV (\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]),
  )
}

interface ComposeService {
  command: string[]
  environment: Record<string, string>
  healthcheck: { test: string[] }
  read_only: boolean
  user: string
  secrets: { source: string; target: string }[]
  volumes: { type: string; source: string; target: string; read_only?: boolean }[]
  tmpfs?: string[]
}

interface Compose {
  services: Record<string, ComposeService>
  secrets: Record<string, { file: string }>
}

export function composeUnits(folder: string): Unit[] {
  const compose = JSON.parse(runTool(folder, 'docker-compose', 'config', '--format=json')) as Compose
  return Object.entries(compose.services).map(([hostName, service]) => {
    assert.ok(service.read_only)
    const user = Number.parseInt(service.user, 10)
    const secrets = service.secrets.map(({ source, target }) => ({
      // The guide tells users to make the files readable, because Compose keeps their owner
      source: write(
        join(makeFolder(folder, 0), source),
        readText(compose.secrets[source]?.file ?? ''),
        0o444,
      ),
      target,
    }))
    const volumes = service.volumes.map(({ type, source, target, read_only }) =>
      type === 'bind' ? { source, target, isWritable: !read_only } : writableMount(folder, user, target),
    )
    return {
      role: hostName.replace(/-\d$/, ''),
      machine: /-2$|engines/.test(hostName) ? 'b' : 'a',
      hostName,
      command: service.command,
      healthCheck: service.healthcheck.test.slice(1),
      environment: { ...imageEnvironment(folder), ...service.environment },
      user,
      mounts: [
        ...secrets,
        ...volumes,
        ...(service.tmpfs ?? []).map((each) => writableMount(folder, user, each)),
      ],
    }
  })
}

interface Container {
  command: string[]
  envFrom: { configMapRef: { name: string } }[]
  env?: { name: string; valueFrom: { fieldRef: { fieldPath: string } } }[]
  readinessProbe?: { exec: { command: string[] } }
  startupProbe?: { httpGet: { path: string; port: number } }
  securityContext: { readOnlyRootFilesystem: boolean }
  volumeMounts: { name: string; mountPath: string }[]
}

interface Volume {
  name: string
  secret?: { secretName: string; defaultMode?: number }
  configMap?: { name: string }
}

interface Pod {
  containers: [Container]
  securityContext: { runAsUser: number; fsGroup: number }
  volumes: Volume[]
}

interface Resource {
  kind: string
  metadata: { name: string }
  data: Record<string, string>
  spec?: { replicas: number; serviceName?: string; template?: { spec: Pod } }
}

class Cluster {
  readonly resources: Resource[]
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
    const documents = parseAllDocuments(runTool(folder, 'kubectl', 'kustomize', '.'))
    this.resources = documents.map((each) => each.toJS() as Resource)
  }

  dataOf(kind: string, name: string | undefined): Record<string, string> {
    const found = this.resources.find((each) => each.kind === kind && each.metadata.name === name)
    return found?.data ?? assert.fail(`There is no ${kind} ${name}`)
  }

  /** Prepares a volume as the kubelet does: root owns the files, which are links into the folder `..data`. */
  mount({ securityContext, volumes }: Pod, name: string, target: string): Mount {
    const { secret, configMap } = volumes.find((each) => each.name === name) ?? {}
    if (!secret && !configMap) return writableMount(this.#folder, securityContext.runAsUser, target)
    const source = makeFolder(this.#folder, 0)
    chmodSync(source, 0o755)
    mkdirSync(join(source, '..1'))
    link('..1', join(source, '..data'))
    const data = secret ? this.dataOf('Secret', secret.secretName) : this.dataOf('ConfigMap', configMap?.name)
    for (const [file, value] of Object.entries(data)) {
      const content = Buffer.from(value, secret ? 'base64' : 'utf8')
      chownSync(
        write(join(source, '..1', file), content, secret?.defaultMode ?? 0o644),
        0,
        securityContext.fsGroup,
      )
      link(`..data/${file}`, join(source, file))
    }
    return { source, target }
  }
}

function healthCheckOf({ readinessProbe, startupProbe }: Container): string[] {
  const { port, path } = startupProbe?.httpGet ?? {}
  return readinessProbe?.exec.command ?? ['curl', '--fail', `http://127.0.0.1:${port}${path}`]
}

export function kubernetesUnits(folder: string): Unit[] {
  const cluster = new Cluster(folder)
  return cluster.resources.flatMap(({ metadata: { name: role }, spec }) => {
    const pod = spec?.template?.spec
    if (!pod) return []
    const [container] = pod.containers
    assert.ok(container.securityContext.readOnlyRootFilesystem)
    return MACHINES.slice(0, spec.replicas).map((machine, index): Unit => {
      const fields: Record<string, string> = {
        'metadata.name': `${role}-${index}`,
        'status.podIP': ADDRESSES[machine],
      }
      const environment: Record<string, string> = Object.assign(
        imageEnvironment(folder),
        ...container.envFrom.map(({ configMapRef }) => cluster.dataOf('ConfigMap', configMapRef.name)),
        ...(container.env ?? []).map(({ name, valueFrom }) => ({
          [name]: fields[valueFrom.fieldRef.fieldPath],
        })),
      )
      return {
        role,
        machine,
        ...(spec.serviceName && { hostName: `${role}-${index}.${spec.serviceName}` }),
        command: container.command.map((each) => expand(each, /\$\((\w+)\)/g, environment)),
        healthCheck: healthCheckOf(container),
        environment,
        user: pod.securityContext.runAsUser,
        mounts: container.volumeMounts.map(({ name, mountPath }) => cluster.mount(pod, name, mountPath)),
      }
    })
  })
}
