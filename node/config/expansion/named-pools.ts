/**
 * Gives a declared pool that a site names the defaults of a site's `servers`. Pure.
 *
 * A declared pool is stored with the schema's defaults filled in, often before any site names it. So a field that has the
 * schema's default counts as left out, unless the pool names it in `clear`.
 */
import type { Pool } from '../schema/document.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { frozen } from '../values/frozen.ts'
import { perPart } from '../values/per-part.ts'
import { same } from '../values/same.ts'
import { webDefaultFields, type WebDefaultField } from '../values/web-default-fields.ts'
import { shapes } from './shapes.ts'
import { withWebDefaults, type FrontPage } from './web-defaults.ts'

type Cleared = NonNullable<Pool['clear']>

const groupShapes: Readonly<Record<string, Fields>> = {
  healthCheck: shapes.healthCheck,
  passiveHealth: shapes.passiveHealth,
  tls: shapes.poolTls,
}

function fieldAt(pool: Fields, field: WebDefaultField): unknown {
  const [name, key] = field.split('.') as [string, string?]
  const value = pool[name]
  return key === undefined ? value : isFields(value) ? value[key] : undefined
}

/** A group that the pool lacks is not added. @param value undefined: the field is removed */
function withField<Owner extends Fields>(pool: Owner, field: WebDefaultField, value: unknown): Owner {
  const [name, key] = field.split('.') as [string, string?]
  const set = <Target extends Fields>(target: Target, at: string): Target =>
    value === undefined ? without(target, at) : { ...target, [at]: value }
  const group = pool[name]
  if (key === undefined) return set(pool, name)
  return isFields(group) ? { ...pool, [name]: set(group, key) } : pool
}

const schemaDefaultOf = (field: WebDefaultField): unknown =>
  fieldAt({ ...shapes.pool, ...(field.includes('.') && groupShapes) }, field) ?? undefined

/** The fields that are stored even if they were left out. */
const filledFields = webDefaultFields.filter((field) => schemaDefaultOf(field) !== undefined)

const inOrderOf = (shape: Fields, value: Fields): Fields =>
  Object.fromEntries(Object.keys(shape).flatMap((key) => (value[key] === undefined ? [] : [[key, value[key]]])))

/** With the keys in the schema's order, as in a stored pool. */
function ordered(pool: Pool): Pool {
  const groups = Object.entries(groupShapes).map(([name, shape]) => {
    const group = (pool as Fields)[name]
    return [name, isFields(group) ? inOrderOf(shape, group) : undefined]
  })
  return inOrderOf(shapes.pool, { ...pool, ...Object.fromEntries(groups) }) as Pool
}

const clearsAll = ({ clear }: Fields): boolean => Array.isArray(clear) && clear.includes('all')

function expand(pool: Pool, frontPage: FrontPage | undefined): Pool {
  if (clearsAll(pool)) return pool
  const isCleared = (field: WebDefaultField): boolean => pool.clear?.includes(field) === true
  const isLeftOut = (field: WebDefaultField): boolean =>
    [undefined, schemaDefaultOf(field)].includes(fieldAt(pool, field))
  const open = webDefaultFields.filter((field) => isLeftOut(field) && !isCleared(field))
  const written = open.reduce((rest, field) => withField(rest, field, undefined), pool)
  const defaults = withWebDefaults(written, frontPage)
  const valueOf = (field: WebDefaultField): unknown =>
    open.includes(field) ? fieldAt(defaults, field) : schemaDefaultOf(field)
  return ordered(
    webDefaultFields.filter(isLeftOut).reduce((result, field) => withField(result, field, valueOf(field)), pool),
  )
}

const known = new WeakMap<Pool, { readonly frontPage: FrontPage | undefined; readonly expanded: Pool }>()

/** The pool as the expanded document has it. It is the same object for as long as the pool and the page stay the same. */
export function expandedPool(pool: Pool, frontPage: FrontPage | undefined): Pool {
  const last = known.get(pool)
  if (last !== undefined && same(last.frontPage, frontPage)) return last.expanded
  const result = expand(pool, frontPage)
  const expanded = same(result, pool) ? pool : result
  if (Object.isFrozen(pool)) known.set(pool, { frontPage, expanded: frozen(expanded) })
  return expanded
}

/**
 * The pool to store so that it expands to `wanted`.
 * @param stored its fields stay where they give the wanted value, so that a default such as the check's host is not stored
 */
export function storedPool(wanted: Pool, frontPage: FrontPage | undefined, stored: Pool = wanted): Pool {
  if (clearsAll(wanted)) return wanted
  let pool = webDefaultFields.reduce((result, field) => withField(result, field, fieldAt(stored, field)), wanted)
  const differs = (field: WebDefaultField): boolean =>
    !sameValue(fieldAt(expand(ordered(pool), frontPage), field), fieldAt(wanted, field))
  for (const field of webDefaultFields) {
    if (differs(field)) pool = withField(pool, field, fieldAt(wanted, field))
    // The fields of a group that is there are cleared one by one.
    if (differs(field) && !isFields(fieldAt(wanted, field))) pool = withClear(pool, [field])
  }
  return ordered(pool)
}

function withClear<Owner extends Fields>(pool: Owner, fields: Cleared): Owner {
  const { clear = [] } = pool
  return { ...pool, clear: [...new Set([...[clear].flat(), ...fields])] }
}

/** A pool that behaves as it does without a site. */
export const withoutWebDefaults = <Owner extends Fields>(pool: Owner): Owner =>
  clearsAll(pool) ? pool : { ...pool, clear: ['all'] }

/**
 * A pool as a user typed it, with `clear` for each of the schema's defaults that it states, such as `type: tcp`. A pool
 * with all fields is one that a program has read and sends back, which says nothing about what its author wrote.
 */
export function withStatedDefaults(pool: Fields): Fields {
  const isComplete = Object.entries(shapes.pool).every(([field, usual]) => usual === null || field in pool)
  if (isComplete || clearsAll(pool)) return pool
  const stated = filledFields.filter((field) => fieldAt(pool, field) === schemaDefaultOf(field))
  return stated.length === 0 ? pool : withClear(pool, stated)
}

const listOf = (value: unknown): Fields[] => (Array.isArray(value) ? value.filter(isFields) : [])

/** The names of the pools that a site or path has as its target or canary. It need not be valid. */
export const targetPoolsOf = (owner: Fields): string[] =>
  [owner, ...listOf(owner['pools']), ...listOf([owner['canary']])].flatMap(({ pool }) =>
    typeof pool === 'string' ? pool : [],
  )

const targetsOfSite = perPart((site: Fields) => [site, ...listOf(site['paths'])].flatMap(targetPoolsOf))

/** The document with a change to each declared pool that one of `sites` names. Neither need be valid. */
export function mapNamedPools<Document extends Fields>(
  document: Document,
  sites: unknown,
  change: (pool: Fields) => Fields,
): Document {
  const { pools } = document
  if (!Array.isArray(pools) || pools.length === 0) return document
  const names = new Set<unknown>(listOf(sites).flatMap(targetsOfSite))
  const changed = pools.map((pool: unknown) => (isFields(pool) && names.has(pool['name']) ? change(pool) : pool))
  return changed.every((pool, at) => pool === pools[at]) ? document : { ...document, pools: changed }
}
