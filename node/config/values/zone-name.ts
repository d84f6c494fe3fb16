/** Names in a DNS zone as people write them, resolved to lower case without the final dot. */

/** A name as written in a zone: relative or absolute, `@` or a wildcard. */
export const zoneNamePattern = '^(@|\\*|(\\*\\.)?[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*\\.?)$'

/** The longest name in text form (RFC 1035 §2.3.4). */
export const maxNameLength = 253

export function canonicalName(name: string): string {
  return name.toLowerCase().replace(/\.$/, '')
}

/** Both names are canonical. */
export function isInZone(name: string, zone: string): boolean {
  return name === zone || name.endsWith(`.${zone}`)
}

/** The name of a record. It is absolute if it ends with a dot or with the name of the zone. */
export function ownerName(name: string, zoneName: string): string {
  const [written, zone] = [canonicalName(name), canonicalName(zoneName)]
  if (name === '@') return zone
  return name.endsWith('.') || isInZone(written, zone) ? written : `${written}.${zone}`
}

/** The name that a CNAME or NS record points to. It is absolute if it contains a dot. */
export function targetName(name: string, zoneName: string): string {
  return name.includes('.') ? canonicalName(name) : ownerName(name, zoneName)
}

/** The name without its first label; empty for a top-level name. */
export function parentName(name: string): string {
  const dot = name.indexOf('.')
  return dot < 0 ? '' : name.slice(dot + 1)
}

/** The closest of `zones` that contains a name. All names are canonical. */
export function zoneOf(name: string, zones: { has(name: string): boolean }): string | undefined {
  for (let at = name; at !== ''; at = parentName(at)) if (zones.has(at)) return at
  return undefined
}
