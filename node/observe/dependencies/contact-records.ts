/** The records of several services of one kind, by name. Pure. */
import { ContactRecord } from './contact.ts'

export class ContactRecords {
  readonly #byName = new Map<string, ContactRecord>()

  /** For services with a finding of their own, which has its own delay: the first failure counts. */
  of(name: string): ContactRecord {
    return this.#byName.getOrInsertComputed(name, () => new ContactRecord(0))
  }

  /** Forgets all other services. */
  retain(names: readonly string[]): void {
    const kept = new Set(names)
    for (const name of this.#byName.keys()) if (!kept.has(name)) this.#byName.delete(name)
  }
}
