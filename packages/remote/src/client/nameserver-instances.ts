import type { Channel } from './channel.ts'
import type { Instances } from './instances.ts'

/**
 * Returns overrides for {@link Instances} that implement failover among nameservers. Calls go to the first
 * nameserver that responds. They stay with that nameserver until it fails, so that each call sees the changes
 * made by earlier calls.
 */
export function failOverAmong(
  channels: readonly Channel[],
): Pick<Instances, 'pick' | 'canRedirect' | 'hasSeveral'> {
  let current = channels[0]
  return {
    hasSeveral: true,
    pick: (tried) => {
      const untried = channels.filter((each) => !tried.has(each))
      if (!current || current.isFailing || tried.has(current))
        current = untried.find((each) => !each.isFailing) ?? untried[0]
      return current ?? null
    },
    canRedirect: (channel) => channels.some((each) => each !== channel && !each.isFailing),
  }
}
