// These settings take effect only under a running systemd, container engine or cluster.

import assert from 'node:assert/strict'
import { parse, parseAllDocuments } from 'yaml'
import { ROOT, readText } from './files.ts'

const readExample = (path: string): string => readText(ROOT, 'examples/deploy', path)

function readSection(program: string, name: string): string {
  const sections = readExample(`systemd/czmq-${program}.service`).split(/^(?=\[)/m)
  return sections.find((each) => each.startsWith(`[${name}]`)) ?? ''
}

/** Returns a setting of a program's Deployment or StatefulSet. */
function readWorkload(program: string, ...path: (string | number)[]): unknown {
  const documents = parseAllDocuments(readExample(`kubernetes/${program}.yaml`))
  return documents.find((each) => each.hasIn(['spec', 'template']))?.getIn(['spec', ...path])
}

const readContainer = (program: string, ...path: string[]): unknown =>
  readWorkload(program, 'template', 'spec', 'containers', 0, ...path)

describe('the settings of examples/deploy', () => {
  for (const program of ['names', 'stock', 'gateway', 'engines']) {
    it(`let systemd restart a unit however often it fails: ${program}`, () => {
      assert.match(readSection(program, 'Unit'), /^StartLimitIntervalSec=0$/m)
      assert.match(readSection(program, 'Service'), /^Restart=on-failure$/m)
    })

    it(`give a pod another first process than its program: ${program}`, () => {
      const documents = parseAllDocuments(readExample(`kubernetes/${program}.yaml`))
      assert(
        documents.some((each) => each.getIn(['spec', 'template', 'spec', 'shareProcessNamespace']) === true),
      )
    })
  }

  it('request under two CPUs, even while a rollout adds a pod of each program', () => {
    let millicores = 0
    for (const program of ['names', 'stock', 'gateway', 'engines']) {
      const request = String(readContainer(program, 'resources', 'requests', 'cpu'))
      const pods = Number(readWorkload(program, 'replicas')) + 1
      millicores += pods * Number.parseFloat(request) * (request.endsWith('m') ? 1 : 1000)
    }
    assert.ok(millicores < 2000, `${millicores} millicores`)
  })

  it("keep one nameserver running until the DNS cache has the other's new address", () =>
    assert.ok(Number(readContainer('names', 'readinessProbe', 'initialDelaySeconds')) >= 30))

  it('keep a host running if one of its engines runs out of memory', () =>
    assert.match(readSection('engines', 'Service'), /^OOMPolicy=continue$/m))

  it('have no spaces in the arguments of health checks, which Podman would split', () => {
    const { services } = parse(readExample('compose.yaml'), { merge: true }) as {
      services: Record<string, { healthcheck: { test: string[] } }>
    }
    for (const { healthcheck } of Object.values(services)) assert.doesNotMatch(healthcheck.test.join(), /\s/)
  })

  it("let the manual's first call wait until the units listen", () =>
    assert.match(
      readText(ROOT, 'docs/guide/deployment.md'),
      /systemctl enable --now[^`]*^curl --fail --retry \d+ --retry-all-errors /m,
    ))
})
