import type { Mode } from '../../session/modes.ts'

/** The modes of Cisco IOS, which many other platforms have copied. */
export const iosModes: Readonly<Record<string, Mode>> = {
  exec: { prompt: '%h>', to: { privileged: { send: 'enable', secret: 'enable' } } },
  privileged: { prompt: '%h#', to: { exec: 'disable', config: 'configure terminal' } },
  config: { prompt: /%h\([^)]+\)#$/, to: { privileged: 'end' } },
}
