/** Adds an imported document to the present one. */
import { parse, stringify } from 'yaml'
import type { ConfigurationDocument } from '../../../../node/api/contract/types.ts'
import { reuseVips } from './import-vips.ts'

/** Keeps every existing object and the leading comment. Duplicate names appear later as validation errors. */
export function joined(document: ConfigurationDocument, yaml: string): string {
  // The copy expands aliases, so that an edit changes only one place.
  const made = JSON.parse(JSON.stringify(parse(yaml, { maxAliasCount: -1 }))) as Partial<ConfigurationDocument>
  const { vips, listeners, reused } = reuseVips(document, made)
  const accessLists = [...(document.accessLists ?? []), ...(made.accessLists ?? [])]
  const groups = [...(document.failover?.groups ?? []), ...(made.failover?.groups ?? [])]
  const present = document.failover
  const preference = present?.preferredNode === undefined ? { ...present, ...made.failover } : present
  return (
    /^(?:#.*\n)*/.exec(yaml)![0] +
    reused.map((name) => `# The existing VIP ${name} has an imported address, and keeps its settings.\n`).join('') +
    stringify({
      ...made,
      ...document,
      vips: [...document.vips, ...vips],
      pools: [...document.pools, ...(made.pools ?? [])],
      listeners: [...document.listeners, ...listeners],
      ...(made.maps && { maps: [...(document.maps ?? []), ...made.maps] }),
      ...(made.scripts && { scripts: [...(document.scripts ?? []), ...made.scripts] }),
      ...(made.sites && { sites: [...(document.sites ?? []), ...made.sites] }),
      ...(accessLists.length === 0 ? {} : { accessLists }),
      ...(made.failover === undefined
        ? {}
        : { failover: { ...preference, ...(groups.length === 0 ? {} : { groups }) } }),
    })
  )
}
