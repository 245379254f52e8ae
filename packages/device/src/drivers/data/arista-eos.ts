import type { DriverData } from '../types.ts'
import { aristaEosGrammar } from './arista-eos-grammar.ts'
import { ladder } from './ladder.ts'

/** Switches of Arista. */
export const aristaEos: DriverData = {
  name: 'arista-eos',
  aliases: ['arista_eos', 'eos', 'arista.eos.eos'],
  modes: ladder,
  start: 'privileged',
  setUp: ['terminal length 0', 'terminal width 32767'],
  configuration: {
    show: 'show running-config',
    save: 'write memory',
    refusals: [/^% /],
    grammar: aristaEosGrammar,
  },
}
