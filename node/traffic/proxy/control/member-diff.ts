/** Distinguishes a change of discovered members from a change of the configuration. Pure. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'

/** Whether all fields but those in `except` are the same objects. */
function sameBut<T extends object>(a: T, b: T, ...except: (keyof T)[]): boolean {
  return (Object.keys({ ...a, ...b }) as (keyof T)[]).every((key) => a[key] === b[key] || except.includes(key))
}

/** Whether two documents are expansions of the same configured one. */
export function differInMembersOnly(before: EffectiveDocument, after: EffectiveDocument): boolean {
  return (
    sameBut(before, after, 'pools', 'listeners') &&
    before.listeners.length === after.listeners.length &&
    before.listeners.every((listener, index) => listener === after.listeners[index]) &&
    before.pools.length === after.pools.length &&
    before.pools.every((pool, index) => pool === after.pools[index] || sameBut(pool, after.pools[index]!, 'members'))
  )
}
