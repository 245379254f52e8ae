import { AccessDenied } from '../common/errors.ts'
import { current } from '../interface/call-context.ts'
import type { NameAction, RuleSubject, Rules } from '../server/rules.ts'
import type { NameRecord } from '../services/nameserver-api.ts'
import type { RecordDraft } from './registry.ts'

export type RecordPredicate = (record: NameRecord) => boolean

/** Decides which callers of a nameserver may see or change a name. */
export class NameAccess {
  readonly #rules: Rules<NameAction>
  /** Whether CURVE authenticates the callers' keys. */
  readonly #hasKeys: boolean

  constructor({ rules, hasKeys }: { rules: Rules<NameAction>; hasKeys: boolean }) {
    this.#rules = rules
    this.#hasKeys = hasKeys
  }

  /** Returns the identity of the caller. With CURVE, rejects a caller without a key. */
  identifyCaller(): RuleSubject {
    const { caller, user } = current()
    if (this.#hasKeys && caller.key === null) throw new AccessDenied('The caller has no key')
    return { key: caller.key, user }
  }

  checkAllowed(action: NameAction, names: readonly string[], callerIdentity: RuleSubject): void {
    const refusedName = names.find((each) => !this.#rules.allows(action, each, callerIdentity))
    if (refusedName !== undefined) throw new AccessDenied(`The caller may not ${action} ${refusedName}`)
  }

  mayLookUp(name: string, callerIdentity: RuleSubject): boolean {
    return this.#rules.allows('lookup', name, callerIdentity)
  }

  /**
   * Returns the matching records, without the services and interfaces that the rules hide from the caller.
   * `matches` runs twice. The first pass limits the records for which the rules are evaluated. The second
   * pass drops the records that matched only through a hidden interface.
   */
  filterVisible(
    callerIdentity: RuleSubject,
    records: readonly NameRecord[],
    matches: RecordPredicate,
  ): NameRecord[] {
    const matchingRecords = records.filter(matches)
    return this.#rules.hasRules
      ? this.#applyRules(callerIdentity, matchingRecords).filter(matches)
      : matchingRecords
  }

  #applyRules(callerIdentity: RuleSubject, records: readonly NameRecord[]): NameRecord[] {
    const mayLookUp = (name: string): boolean => this.mayLookUp(name, callerIdentity)
    return records.flatMap((record) => {
      if (!mayLookUp(record.service)) return []
      const interfaces = record.interfaces.filter(mayLookUp)
      return interfaces.length > 0 || record.interfaces.length === 0 ? [{ ...record, interfaces }] : []
    })
  }

  /**
   * Whether a registration may replace the old record. With CURVE, it must have the same key; an exclusive
   * registration must also come from the same process. Without CURVE, it must come from the same process or,
   * as in PyCOM, have the same address.
   */
  mayReplace(old: NameRecord, draft: RecordDraft, isExclusive: boolean): boolean {
    if (this.#hasKeys) return old.key === draft.key && (!isExclusive || old.boot === draft.boot)
    return (old.boot !== '' && old.boot === draft.boot) || old.address[0] === draft.address[0]
  }

  /** Whether the caller may remove a record. Without CURVE, every caller may. */
  mayRemove(record: NameRecord, callerIdentity: RuleSubject): boolean {
    return !this.#hasKeys || this.#mayManage(record, callerIdentity)
  }

  checkMayRemove(record: NameRecord, callerIdentity: RuleSubject): void {
    if (this.#hasKeys) this.#checkMayManage(record, callerIdentity)
  }

  /** Throws unless the caller may set a record's tags and data. A record with a key is protected even without CURVE. */
  checkMayTag(record: NameRecord, callerIdentity: RuleSubject): void {
    if (this.#hasKeys || record.key !== null) this.#checkMayManage(record, callerIdentity)
  }

  /**
   * Whether the caller may change or remove a record. The owner always may. Other callers may only if the
   * nameserver has rules, and they allow `manage`.
   */
  #mayManage({ service, key }: NameRecord, callerIdentity: RuleSubject): boolean {
    return (
      key === callerIdentity.key ||
      (this.#rules.hasRules && this.#rules.allows('manage', service, callerIdentity))
    )
  }

  #checkMayManage(record: NameRecord, callerIdentity: RuleSubject): void {
    if (!this.#mayManage(record, callerIdentity))
      throw new AccessDenied(
        `The service ${record.service} was registered with another key. Use that key, or allow 'manage' in the nameserver's rules`,
      )
  }
}
