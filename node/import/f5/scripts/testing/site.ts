/** A virtual server for tests. `stand-ins.tcl` has the same pools and data groups. */
import type { DataGroup, Site } from '../values/scope.ts'
import { translateRules } from '../translate.ts'

export const poolNames: readonly string[] = ['web', 'api', 'static', 'down', 'app-a', 'app-b']

const records = (values: Record<string, string>): DataGroup['records'] =>
  Object.entries(values).map(([key, value]) => ({ key, value }))
const groups: Record<string, DataGroup> = {
  paths: { type: 'string', records: records({ '/a': 'static', '/api': 'api', '/api/v2': 'app-b' }) },
  hosts: { type: 'string', records: records({ 'shop.example': 'api', 'old.example': '' }), map: () => 'hosts' },
  office: { type: 'ip', records: records({ '10.0.0.0/8': 'all', '10.1.0.0/16': 'lab' }), map: () => 'office' },
}

export const maps: readonly object[] = [
  { name: 'hosts', entries: groups['hosts']!.records.map(({ key, value }) => ({ exact: key, value })) },
  { name: 'office', entries: groups['office']!.records.map(({ key, value }) => ({ network: key, value })) },
]

const site: Site = {
  virtualName: '/Common/www',
  address: '192.0.2.2',
  port: 80,
  tls: false,
  timeZone: 'America/St_Johns',
  defaultPool: 'web',
  pool: (name) => (poolNames.includes(name) ? name : undefined),
  poolVariant: (name, settings) => ('tls' in settings ? `${name}-plain` : name),
  poolNames: () => poolNames,
  members: () => [{ name: 'one', address: '192.0.2.3', port: 80 }],
  dataGroup: (name) => groups[name],
}

export function translate(
  text: string | readonly string[],
  name = '/Common/rule',
  changes: Partial<Site> = {},
): ReturnType<typeof translateRules> {
  return translateRules(
    [text].flat().map((one) => ({ name, text: one, line: 1 })),
    { ...site, ...changes },
  )
}
