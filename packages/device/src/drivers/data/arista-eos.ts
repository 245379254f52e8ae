import type { DriverData } from '../types.ts'
import { aristaEosGrammar } from './arista-eos-grammar.ts'
import { ciscoLikeRefusals, fileCommands, SAVE_COMMAND } from './failures.ts'
import { iosModes } from './ios-modes.ts'
import { ciscoLikeRemarks } from './replies.ts'

/** Arista switches. */
export const aristaEos: DriverData = {
  name: 'arista-eos',
  aliases: ['arista_eos', 'eos', 'arista.eos.eos'],
  modes: iosModes,
  start: 'privileged',
  setUp: ['terminal length 0', 'terminal width 32767'],
  remarks: [
    ...ciscoLikeRemarks,
    /^! (Access VLAN does not exist|portfast should only be enabled|Interface \S+ IP address .* removed due to|IP(v6)? (unicast )?routing (is )?not enabled|Change will take effect only after)/,
    /not found in current VLAN/,
  ],
  configuration: {
    show: 'show running-config',
    save: 'write memory',
    session: 'configure session %n',
    candidate: /\(config-s-/,
    commit: 'commit',
    confirm: 'commit timer %t',
    accept: 'configure session %n commit',
    unconfirmed: { command: 'show configuration sessions', name: /^[ *]*(\S+) +pendingCommitTimer/m },
    discard: 'abort',
    refusals: [/^% /, /^Maximum number of pending sessions/, /' +returned error code: ?\d/],
    grammar: aristaEosGrammar,
  },
  refusals: ciscoLikeRefusals,
  checks: [
    fileCommands,
    { command: SAVE_COMMAND, success: /Copy completed successfully|\[OK\]/ },
    { command: /^(configure session \S+ )?commit\b/, failure: /^% / },
    { command: /^(conf\w* (replace|checkpoint restore)|rollback)\b/, failure: /^% / },
  ],
  backup: {
    commands: ['show running-config'],
    end: /^end$/,
    volatile: [/^! (Time:|Startup-config last modified)/],
  },
  detect: { command: 'show version', output: /^ *Arista (?!Networks Inc)/m },
  transfer: { checksum: { command: 'verify /md5 file:%p', algorithm: 'md5' } },
}
