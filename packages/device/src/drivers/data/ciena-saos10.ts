import type { DriverData } from '../types.ts'

/** Ciena routers and switches with SAOS 10. */
export const cienaSaos10: DriverData = {
  name: 'ciena-saos10',
  aliases: ['saos10'],
  modes: {
    exec: { prompt: '%h>', to: { config: 'config' } },
    config: { prompt: /%h(\([^)]*\))?#$/, to: { exec: 'exit' } },
  },
  start: 'exec',
  setUp: ['set session more off'],
  refusals: [/^(SHELL PARSER FAILURE|ERROR\b|Error\b)/],
  configuration: { show: 'show running config', autosave: true, comment: '#', diff: false },
  backup: { commands: ['show running config'] },
  detect: { command: 'show software', output: /Running package version +\| saos-10-/ },
}
