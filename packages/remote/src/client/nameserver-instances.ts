import type { Channel } from './channel.ts'
import type { Instances } from './instances.ts'

/**
 * Returns the fields of {@link Instances} that send calls to the first of several nameservers that responds.
 * Later calls use the same nameserver until it fails, so that they see the changes of earlier calls.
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
