import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { type CommandFailed, type ConfigureOptions, driver } from '../../src/index.ts'
import { fixedScript, itConcurrently, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

type Modes = readonly [prompt: string, prompts: Record<string, string>]

const IOS_MODES: Modes = ['r1#', { configure: 'r1(config)#', end: 'r1#' }]
const MODES: Readonly<Record<string, Modes>> = {
  junos: ['ops@r1> ', { configure: '[edit]\nops@r1# ', exit: 'ops@r1> ' }],
  comware: ['<r1>', { 'system-view': '[r1]', return: '<r1>' }],
  routeros: ['[ops@r1] > ', {}],
  vyos: ['ops@r1:~$ ', { configure: '[edit]\nops@r1# ', exit: 'ops@r1:~$ ' }],
  garderos: ['r1#', { configuration: 'r1(config)#', exit: 'r1#' }],
}

/**
 * Configures `line` and `next`. Resolves to the lines typed from `line` on, and to the failed commands or the
 * error.
 */
function runConfigure(name: string, outputs: Record<string, string>, options: ConfigureOptions = {}) {
  const [prompt, prompts] = MODES[name] ?? IOS_MODES
  return withScript(fixedScript(prompt, outputs, prompts), { driver: name }, async ({ host, typed }) => {
    const outcome = await host.configure(['line', 'next'], options).then(
      (replies) =>
        replies.flatMap(({ ok, unclear, command }) =>
          ok ? [] : `${command} ${unclear ? 'unclear' : 'refused'}`,
        ),
      ({ name, reply }: CommandFailed) =>
        `${name}: ${reply.command} ${reply.unclear ? 'unclear' : 'refused'}`,
    )
    return { outcome, typed: typed.slice(typed.indexOf('line')) }
  })
}

const PORTFAST = `%Warning: portfast should only be enabled on ports connected to a single
 host. Connecting hubs to this
 interface can cause temporary bridging loops.
 Use with CAUTION

%Portfast has been configured on GigabitEthernet0/1 but will only
 have effect when the interface is in a non-trunking mode.`

const NOTICES = `% Login disabled on line 2, until 'password' is set
% Not all config may be removed and may reappear after reactivating the logical-interface/sub-interfaces
% IPv4 addresses from all interfaces in VRF guests have been removed
% Voice VLAN does not exist. Creating vlan 20
% use 'write' command to make license boot config take effect on next boot
%Default route without gateway, if not a point-to-point interface, may impact performance`

const IOS_ADVICE = {
  OSPF: '% OSPF will not operate on this interface until IP is configured on it.',
  'RSA keys': 'Please create RSA keys to enable SSH (and of atleast 768 bits for SSH v2).',
  'a crypto map':
    '% NOTE: This new crypto map will remain disabled until a peer\n        and a valid access list have been configured.',
  'an IKEv2 policy': 'IKEv2 policy MUST have atleast one complete proposal attached',
  'an IKEv2 profile':
    'IKEv2 profile MUST have:\n   1. A local and a remote authentication method.\n   2. A match identity statement.',
  'an old command':
    " Warning: The CLI will be deprecated soon\n 'radius-server host 192.0.2.1'\n Please move to 'radius server <name>' CLI.",
}

const FRR_HEADING = '% Configuration applied with notes:'
const FRR_UNCHANGED = `${FRR_HEADING}\nNo changes found to be committed!`

describe('configure() classifies a reply', () => {
  const cases: Record<string, [driver: string, command: string, reply: string, verdict?: string]> = {
    'as refused: a bad mask on IOS': ['ios', 'line', 'Bad mask /28 for address 192.0.2.64', 'refused'],
    'as refused: an access list that NX-OS cannot apply': [
      'nxos',
      'line',
      'Cannot apply ACL to an interface that is a port-channel member',
      'refused',
    ],
    'as refused: a duplicate sequence number on NX-OS': [
      'nxos',
      'line',
      'Duplicate sequence number',
      'refused',
    ],
    'as refused: an ambiguous command on Junos': [
      'junos',
      'line',
      "'d' is ambiguous.\nPossible completions:\n  a\n  b\n  c",
      'refused',
    ],
    'as refused: an overlapping subnet on Comware': [
      'comware',
      'line',
      'This subnet overlaps with another interface!',
      'refused',
    ],
    'as refused: missing permissions on RouterOS': [
      'routeros',
      'line',
      'not enough permissions (9)',
      'refused',
    ],
    'as refused: a failed commit on VyOS': [
      'vyos',
      'commit',
      'Failed to generate committed config',
      'refused',
    ],
    'as refused: a failed commit on Garderos': ['garderos', 'commit', 'Try later', 'refused'],
    'as refused: a failed save on Garderos': [
      'garderos',
      'write startup-configuration',
      'Try later',
      'refused',
    ],
    'as refused: an error after an informational message': [
      'ios',
      'line',
      `${PORTFAST}\n% Invalid input`,
      'refused',
    ],
    'as refused: an error followed by more lines': ['ios', 'line', '% Invalid input\na\nb\nc\nd', 'refused'],
    'as refused: an unavailable feature': [
      'ios',
      'line',
      '% This feature is not available on a trunk',
      'refused',
    ],
    'as unclear: a warning that states a requirement': [
      'ios',
      'line',
      '%Warning: the peer must have this key, too',
      'unclear',
    ],
    'as unclear: an error on entering config mode': ['ios', 'configure', '% Failed to lock', 'unclear'],
    'as unclear: unknown text': ['ios', 'line', '% The moon is full', 'unclear'],
    'as unclear: unknown text after an informational message': [
      'ios',
      'line',
      `${PORTFAST}\nThe moon is full`,
      'unclear',
    ],
    'as unclear: a warning that the line is ignored': [
      'ios',
      'line',
      'Warning: the line is ignored',
      'unclear',
    ],
    'as unclear: unknown text after "end"': ['ios', 'end', 'The moon is full', 'unclear'],
    "as ok: unknown text beside a commit's success message": [
      'junos',
      'commit',
      'The moon is full\ncommit complete',
    ],
    "as unclear: a probable refusal beside a save's success message": [
      'ios',
      'write',
      '% The moon is full\n[OK]',
      'unclear',
    ],
    'as ok: notices of IOS that begin with a percent sign': ['ios', 'line', NOTICES],
    'as unclear: unknown text after a save': ['vyos', 'save', 'The moon is full', 'unclear'],
    'as ok: the portfast warning': ['ios', 'line', PORTFAST],
    'as ok: the messages of key generation': [
      'ios',
      'line',
      'The name for the keys will be: r1\n% The key modulus size is 2048 bits\n[OK] (1 s)',
    ],
    'as ok: a successful save on IOS': [
      'ios',
      'write',
      'Building configuration...\nCompressed configuration from 9 bytes to 5 bytes[OK]',
    ],
    'as ok: a Junos commit on two routing engines': [
      'junos',
      'commit',
      're0:\nconfiguration check succeeds\nre1:\ncommit complete',
    ],
    'as ok: "Set." on Garderos': ['garderos', 'line', 'Set.'],
    'as ok: a line that changes nothing on FRRouting': ['frr', 'line', FRR_UNCHANGED],
    'as ok: a route that FRRouting cannot install yet': [
      'frr',
      'line',
      `${FRR_HEADING}\nSTATICD: Static Route to 10.1.0.0/16 not installed currently because dependent config not fully available`,
    ],
    "as refused: another daemon's refusal after a note": [
      'frr',
      'line',
      `${FRR_UNCHANGED}\n% Configuration failed.`,
      'refused',
    ],
    'as unclear: an unknown note of FRRouting': [
      'frr',
      'line',
      `${FRR_HEADING}\nZEBRA: The moon is full`,
      'unclear',
    ],
  }
  for (const [topic, text] of Object.entries(IOS_ADVICE)) {
    cases[`as ok: the advice of IOS on ${topic}`] = ['ios', 'line', text]
    cases[`as refused: an error after the advice on ${topic}`] = [
      'ios',
      'line',
      `${text}\n % Invalid input`,
      'refused',
    ]
  }
  itConcurrently(cases, async ([name, command, reply, verdict]) => {
    const { outcome } = await runConfigure(name, { [command]: reply }, { save: true, onUnclear: 'stop' })
    deepEqual(
      outcome,
      verdict === undefined
        ? []
        : `CommandFailed: ${{ configure: 'configure terminal', write: 'write memory' }[command] ?? command} ${verdict}`,
    )
  })
})

describe('an unclear reply that starts with %', () => {
  const outputs = { line: '% The moon is full' }
  const failure = 'CommandFailed: line unclear'
  const cases: Record<string, [driver: string, options: ConfigureOptions, outcome: unknown, last: string]> = {
    'fails configure() at once': ['ios', {}, failure, 'end'],
    'is accepted as a remark': ['ios', { save: true, remarks: [/moon/] }, [], 'write memory'],
    'prevents saving on IOS': ['ios', { save: true }, failure, 'end'],
    'prevents saving on FRRouting': ['frr', { save: true }, failure, 'end'],
    "does not prevent saving with onUnclear: 'warn'": [
      'ios',
      { save: true, onUnclear: 'warn' },
      ['line unclear'],
      'write memory',
    ],
    "does not prevent saving with onError: 'continue'": [
      'ios',
      { save: true, onError: 'continue' },
      ['line unclear'],
      'write memory',
    ],
  }
  for (const [title, [name, options, expected, last]] of Object.entries(cases))
    it(title, () =>
      captureWarnings(async () => {
        const { outcome, typed } = await runConfigure(name, outputs, options)
        deepEqual([outcome, typed.includes('next'), typed.at(-1)], [expected, expected !== failure, last])
      }),
    )

  it('prevents saving if it is the reply to the last line', () =>
    captureWarnings(async () =>
      deepEqual(await runConfigure('ios', { next: outputs.line }, { save: true }), {
        outcome: 'CommandFailed: next unclear',
        typed: ['line', 'next', 'end'],
      }),
    ))

  it('prevents the commit on IOS XR; as the reply to "commit", it causes CommandFailed', () =>
    captureWarnings(async () => {
      const { outcome, typed } = await runConfigure('cisco-xr', outputs)
      deepEqual([outcome, typed.slice(0, 2)], [failure, ['line', 'abort']])
      equal(
        (await runConfigure('cisco-xr', { commit: outputs.line })).outcome,
        'CommandFailed: commit unclear',
      )
    }))

  it('fails only its own call, which says that no further line was sent', () =>
    withScript(
      fixedScript(IOS_MODES[0], outputs, IOS_MODES[1]),
      { driver: 'ios' },
      async ({ host, typed }) => {
        const message = /"line" is unclear.* remarks \(--remark\).* no further line was sent$/
        await captureWarnings(() => rejects(host.configure(['line', 'next']), { message, delivered: true }))
        await host.save()
        equal(typed.at(-1), 'write memory')
      },
    ))
})

describe('an unclear reply', () => {
  const outputs = { line: 'The moon is full' }

  it('has ok: false and causes one warning, but does not stop configure()', async () => {
    const warnings = await captureWarnings(async () =>
      deepEqual(await runConfigure('ios', outputs, { save: true }), {
        outcome: ['line unclear'],
        typed: ['line', 'next', 'end', 'write memory'],
      }),
    )
    equal(warnings.length, 1)
    match(warnings.join(), /^127\.0\.0\.1: The reply to "line" is unclear: "The moon is full"/)
  })

  it("makes configure() discard the candidate with onUnclear: 'stop'", async () =>
    deepEqual((await runConfigure('junos', outputs, { onUnclear: 'stop' })).typed, [
      'line',
      'rollback 0',
      'exit configuration-mode',
    ]))

  it('is accepted if it matches the remarks option of the call or the driver', async () => {
    driver({ name: 'ios-at-night', extends: 'cisco-ios', remarks: [/moon/] })
    const results = await Promise.all([
      runConfigure(
        'ios',
        { line: '% Cannot see the moon\nat noon' },
        { remarks: [/^% Cannot see.*\nat noon$/] },
      ),
      runConfigure('ios-at-night', { ...outputs, next: PORTFAST }),
    ])
    deepEqual(
      results.map(({ outcome }) => outcome),
      [[], []],
    )
  })

  it("causes a warning in which the command's secret is masked", () =>
    withScript(
      fixedScript(IOS_MODES[0], { username: 'Hm' }, IOS_MODES[1]),
      { driver: 'ios' },
      async ({ host }) => {
        const warnings = await captureWarnings(() => host.configure('username ada secret tulip'))
        match(warnings.join(), /"username ada secret <hidden>"/)
      },
    ))

  it('does not fail "do show" in configure(), or a direct command in config mode', () =>
    withScript(
      fixedScript(IOS_MODES[0], { do: 'Up', ping: 'Up', odd: '% Odd' }, IOS_MODES[1]),
      { driver: 'ios' },
      async ({ host }) => {
        equal((await host.configure('do show clock'))[0]?.ok, true)
        await host.enter('config')
        equal(await host('ping r2'), 'Up')
        equal((await host.run('odd')).unclear, true)
      },
    ))
})

describe('an error in reply to "end"', () => {
  const end = '% Failed to create VLANs 2500\nExtended VLAN(s) not allowed in current VTP mode.'

  it('makes configure() reject with CommandFailed without saving', async () =>
    deepEqual(await runConfigure('ios', { end }, { save: true }), {
      outcome: 'CommandFailed: end refused',
      typed: ['line', 'next', 'end'],
    }))

  it('makes save() reject without saving if the caller entered config mode', () =>
    withScript(
      fixedScript(IOS_MODES[0], { end }, IOS_MODES[1]),
      { driver: 'ios' },
      async ({ host, typed }) => {
        await host.enter('config')
        await rejects(host.save(), /"end" failed: % Failed to create/)
        equal(typed.includes('write memory'), false)
      },
    ))
})

describe('a command fails if', () => {
  const cases: Record<string, [driver: string, command: string, success: string, failure: string]> = {
    'IOS aborts "configure replace"': [
      'ios',
      'configure replace flash:a force',
      'Rollback Done',
      'Rollback aborted after 5 passes\na\nb\nc',
    ],
    'NX-OS cannot roll back': [
      'nxos',
      'rollback running-config file a',
      'Rollback completed successfully.',
      'ERROR: No patch\na\nb\nc',
    ],
  }
  itConcurrently(cases, async ([name, command, success, failure]) => {
    for (const text of [success, failure])
      await withScript(fixedScript('r1#', { [command]: text }), { driver: name }, async ({ host }) =>
        equal((await host.run(command)).ok, text === success),
      )
  })

  it('EOS has reached its limit of configuration sessions', () =>
    withScript(
      fixedScript('r1#', { 'configure session': 'Maximum number of pending sessions has been reached' }),
      { driver: 'eos' },
      ({ host }) => rejects(host.configure('line'), /Maximum number/),
    ))
})
