import { validateRule } from '../drivers/check-rules.ts'
import type { Rule } from '../session/machine.ts'
import { InvalidDriver } from '../target/errors.ts'

/**
 * The rules of one device. Each rule is validated when it is set, so that a mistake does not stay hidden
 * until the rule fires.
 */
export class DeviceRules extends Map<string, Rule> {
  /**
   * Validates a rule, and stores it under `name`.
   *
   * @throws InvalidDriver if the rule is invalid
   */
  override set(name: string, rule: Rule): this {
    for (const [field, problem] of validateRule(name, rule))
      throw new InvalidDriver(`The rule is invalid: ${field} ${problem}`)
    return super.set(name, rule)
  }
}
