import type { DriverData } from '../types.ts'
import { wholeWords } from './failures.ts'

/** VyOS and the related EdgeOS and Vyatta. Each session has its own candidate configuration. */
export const vyos: DriverData = {
  name: 'vyos',
  modes: {
    exec: { prompt: /%h(:\S*\$|>)$/, to: { config: 'configure' } },
    config: { prompt: '%h#', to: { exec: 'exit' } },
  },
  start: 'exec',
  setUp: ['set terminal length 0', 'set terminal width 512'],
  refusals: [
    /^ *((Set|Delete|Commit) failed|(Invalid|Incomplete|Ambiguous) command|Cannot exit: )/,
    /^ *Configuration path: .* is (not valid|ambiguous)/,
  ],
  checks: [
    {
      command: /^commit\b/,
      failure:
        /^(Commit failed|\[\[.*\]\] failed|Configuration system temporarily locked|Failed to generate committed config)/,
    },
    { command: /^confirm$/, failure: /^No confirm pending/ },
    { command: /^save\b/, failure: new RegExp(wholeWords('error|failed|cannot|denied|no space left'), 'i') },
  ],
  remarks: [
    /^(Saving configuration to |Done$|No configuration changes to commit|Warning: configuration changes have not been saved)/,
    /^ *(Configuration path: .* already exists|The specified configuration node already exists|Nothing to delete)/,
    /^(commit-confirm will automatically re|Initialized commit-confirm|(Reboot|Reload) timer stopped)/,
    // The name of the section that is being committed
    /^\[ .* \]$/,
  ],
  configuration: {
    show: 'show configuration commands',
    save: 'save',
    saveIn: 'config',
    commit: 'commit',
    confirm: 'commit-confirm %m',
    accept: 'confirm',
    discard: 'discard',
    answers: [[/Proceed ?\? ?\[(Y\/n|confirm)\](\[y\])? ?$/i, 'y']],
    comment: '#',
    diff: false,
  },
  backup: { commands: ['show configuration commands | no-more', 'show configuration commands'] },
  detect: { command: 'show version', output: /^(Version: +VyOS |HW model: +EdgeRouter)/m },
}
