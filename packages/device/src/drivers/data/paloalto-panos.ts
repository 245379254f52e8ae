import type { DriverData } from '../types.ts'

/**
 * Palo Alto Networks firewalls. All users share the candidate configuration, but the driver does not
 * lock it. The lock belongs to the account, so it would outlast a lost session and block all other
 * administrators.
 */
export const paloaltoPanos: DriverData = {
  name: 'paloalto-panos',
  aliases: ['paloalto_panos', 'panos'],
  modes: {
    exec: { prompt: /%h(\([\w-]+\))?>$/, to: { config: 'configure' } },
    config: { prompt: /%h(\([\w-]+\))?#$/, to: { exec: 'exit' } },
  },
  start: 'exec',
  setUp: ['set cli pager off', 'set cli terminal width 500'],
  refusals: [/^(Unknown command|Invalid syntax|Server error)/],
  checks: [
    {
      command: /^commit\b/,
      success: /committed successfully|no changes to commit/i,
      failure: /^(Commit failed|Validation Error)/i,
    },
  ],
  remarks: [
    /^(\[edit.*\]$|Exiting configuration mode|Commit job \d+ is in progress|[.\d%]+$)/,
    // Arbitrary warnings may follow a successful commit
    /^Configuration committed successfully[\s\S]*/,
  ],
  configuration: {
    show: 'show config running',
    commit: 'commit',
    discard: 'revert config',
    pending: 'check pending-changes',
    changes: /^yes\b/im,
    comment: '#',
    refusals: [/^(Unknown command|Invalid syntax|Server error|Object doesn't exist)/],
    diff: false,
  },
  backup: { commands: ['show config running'], end: /^(\}|<\/\w+>)$/ },
  detect: { command: 'show system info', output: /^model: (PA-|Panorama|M-\d)[\s\S]*^sw-version: /m },
}
