/**
 * The command level (`../state/level.ts`) from which a field is allowed. The last release cannot load a document with a
 * field that it lacks, so the proposer refuses the field until the upgrade is finished.
 */
import { isFields } from './values/fields.ts'
import { isHostName } from './values/host-name.ts'
import { schemaFields } from './schema/fields.ts'
import { annotationsOf } from './schema/base/parts.ts'
import type { ConfigurationDocument } from './schema/document.ts'
import type { SiteEntry } from './schema/site.ts'
import { isCatchAll } from './sites/route-hosts.ts'
import { isRedirectedWhole } from './expansion/whole-redirect.ts'
import { featureRules } from './feature-rules.ts'
import { migrate, storedForm } from './format/migrate.ts'
import { survivesDowngrade } from './format/replaced-groups.ts'
import type { FieldLevel } from './rules/feature.ts'

export type { FieldLevel }

const annotatedLevels = schemaFields().flatMap(({ path, schema }) => {
  const { level } = annotationsOf(schema)
  // It is stored as the number in `retries`, which the last release reads (`format/pool-retries.ts`).
  const when = path.endsWith('/poolRetries') && { when: () => false }
  return level === undefined ? [] : [{ field: path, level, ...when }]
})

const isLongName = (name: unknown): boolean => String(name).length > 46
const isLongOverride = (name: unknown): boolean => String(name).length > 63

/** 0.8.0 cannot load a longer name of a member with a DNS name, of a source, or of a discovered member. */
const longNameLevels: readonly FieldLevel[] = [
  ...['pools/[]/members', 'sites/[]/servers', 'sites/[]/canary/servers', 'sites/[]/paths/[]/servers'].flatMap(
    (list) => [
      {
        field: `/${list}/[]`,
        when: (member: unknown) =>
          isFields(member) && isLongName(member['name']) && isHostName(String(member['address'])),
      },
      { field: `/${list}/[]/overrides/[]/name`, when: isLongOverride },
    ],
  ),
  { field: '/pools/[]/discover/[]/name', when: isLongName },
  { field: '/pools/[]/discover/[]/overrides/[]/name', when: isLongOverride },
].map((rule) => ({ ...rule, level: 12 }))

/** In 0.8.0, the `redirect` of a site takes its paths and routes too. */
const siteRedirectLevel: FieldLevel = {
  field: '/sites/[]',
  when: (value) => (value as SiteEntry).redirect !== undefined && !isRedirectedWhole(value as SiteEntry),
  level: 12,
}

/** 0.8.0 accepts a site's `rewrite.prefix` only where a redirect or a route keeps it from having an effect. */
const sitePrefixLevel: FieldLevel = {
  field: '/sites/[]',
  when(value) {
    const { rewrite, redirect, routes = [] } = value as SiteEntry
    return rewrite?.prefix !== undefined && !redirect && !routes.some((route) => isCatchAll({ ...route, hosts: [] }))
  },
  level: 12,
}

/**
 * The fields and values that the last release lacks. A new field has a `level` annotation in the schema; a new value of
 * an existing field needs a line here or in its feature's `levels`. The contents of a new object or list need neither.
 */
export const fieldLevels: readonly FieldLevel[] = [
  ...annotatedLevels,
  ...longNameLevels,
  sitePrefixLevel,
  siteRedirectLevel,
  ...featureRules.flatMap(({ levels = [] }) => levels),
]

/** The fields and values of a valid document that need a higher level than `level`. */
export function newerFields(
  document: ConfigurationDocument,
  level: number,
  levels: readonly FieldLevel[] = fieldLevels,
): { readonly field: string; readonly level: number }[] {
  const found: { field: string; level: number }[] = []
  for (const rule of levels) {
    if (rule.level <= level) continue
    const steps = rule.field.split('/').slice(1)
    const keys: (string | number)[] = []
    const visit = (value: unknown, depth: number): void => {
      const step = steps[depth]
      if (step === undefined) {
        const isNew =
          value !== undefined && (rule.when?.(value, document) ?? (rule.value === undefined || rule.value === value))
        if (isNew) found.push({ field: ['', ...keys].join('/'), level: rule.level })
      } else if (Array.isArray(value)) {
        for (let index = 0; index < value.length; index++) visit(value[(keys[depth] = index)], depth + 1)
      } else if (isFields(value)) visit(value[(keys[depth] = step)], depth + 1)
    }
    visit(document, 0)
  }
  if (!found.some(({ field }) => field.endsWith('/clear'))) return found
  // The migration writes `clear` where the last release replaces a whole group, and that release needs none there.
  const loaded = migrate(storedForm(document, true))
  return found.filter(({ field }) => {
    const keys = field.split('/').slice(1)
    // That release gives no pool the defaults of a site, so it has nothing to clear.
    if (keys[0] === 'pools' && keys.at(-1) === 'clear') return false
    const ownerIn = (value: unknown): object =>
      keys.slice(0, -1).reduce((one, key) => Reflect.get(one, key), value as object)
    return keys.at(-1) !== 'clear' || !survivesDowngrade(ownerIn(document), ownerIn(loaded))
  })
}
