// Commands can share a settings file or an environment, so a setting for another command is not an
// error. A command warns only if the user might expect an ignored setting to take effect.

import type { SettingName, Settings } from './settings.ts'
import { note, type Streams } from './streams.ts'

type Command = 'ns' | 'http' | 'pyro'

const TOKEN_SETTINGS: readonly SettingName[] = ['policy', 'authenticator']
const ACCESS_SETTINGS: readonly SettingName[] = [...TOKEN_SETTINGS, 'rules', 'clients']

const IGNORED_SETTINGS: Record<Command, [names: readonly SettingName[], advice: string][]> = {
  ns: [
    [TOKEN_SETTINGS, 'a nameserver checks no tokens; restrict access with --clients or --rules'],
    [['lease'], 'each service chooses its own lease'],
  ],
  http: [[ACCESS_SETTINGS, 'restrict access to the gateway with --http-key and --http-names']],
  pyro: [[ACCESS_SETTINGS, 'restrict access to the gateway with --pyro-key and --pyro-names']],
}

/** Warns on stderr of settings that seem to apply to a command, but have no effect on it. */
export function warnOfIgnoredSettings(command: Command, settings: Settings, streams: Streams): void {
  const differsFromDefault = (name: SettingName): boolean =>
    settings[name] !== undefined && !(name === 'policy' && settings.policy === 'optional')
  for (const [names, advice] of IGNORED_SETTINGS[command]) {
    const ignoredNames = names.filter(differsFromDefault).map((name) => `'${name}'`)
    if (ignoredNames.length > 0) note(streams, `${command} ignores ${ignoredNames.join(', ')}: ${advice}`)
  }
}
