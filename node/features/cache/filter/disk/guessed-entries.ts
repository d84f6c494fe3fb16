/** Releases before 0.5.0 stored responses with a guessed lifetime, which may be one user's. Their files still load. */
import { Head } from '../../../../traffic/proxy/http/message/head.ts'
import { unpackHead } from '../../../../traffic/proxy/http/message/packed-head.ts'
import { fieldsOf } from '../policy/fields.ts'
import { hasLifetime, type FreshnessRules } from '../policy/freshness.ts'
import { Field } from '../store/entries.ts'
import { headOf } from '../store/metadata.ts'
import type { Store } from '../store/store.ts'

const head = new Head()

/**
 * Removes an entry that the rules would not store for lack of a lifetime. Only the route knows its `ttl` rules, so this
 * cannot be done while the files load. The key covers the rules, so each entry is checked once.
 * @param entry pinned; 0: none
 * @returns the entry; 0: it has been removed, and its pin given back
 */
export function unlessGuessed(index: Store, entry: number, rules: FreshnessRules): number {
  if (entry === 0 || index.entries.load(entry, Field.hasLifetime) === 1) return entry
  unpackHead(head, headOf(index, entry), 0)
  if (!hasLifetime(head.status, fieldsOf(head), rules)) {
    index.discard(entry)
    return 0
  }
  index.entries.publish(entry, Field.hasLifetime, 1)
  return entry
}
