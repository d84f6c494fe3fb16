import test from 'ava'
import { parse } from 'yaml'
import type { ConfigurationDocument } from '../../../../node/api/contract/types.ts'
import { joined } from './import-join.ts'

test('VIPs and groups are added; the preferred node and the head comment stay', (t) => {
  const present = {
    vips: [{ name: 'a', address: '192.0.2.1' }],
    pools: [],
    listeners: [],
    failover: { preferredNode: 'n1' },
  }
  const yaml =
    '# BLOCKED: x\nvips: [{name: b, address: 192.0.2.2}]\nfailover: {preferredNode: n2, groups: [{name: g}]}\n'
  const text = joined(present as unknown as ConfigurationDocument, yaml)
  t.true(text.startsWith('# BLOCKED: x\n'))
  t.like(parse(text), {
    vips: [{ name: 'a' }, { name: 'b' }],
    failover: { preferredNode: 'n1', groups: [{ name: 'g' }] },
  })
})

test('an address that is a VIP already is not added again, and a comment says so', (t) => {
  const present = { vips: [{ name: 'main', address: '192.0.2.1' }], pools: [], listeners: [] }
  const yaml = 'vips: [{name: b, address: 192.0.2.1}]\nlisteners: [{name: web, vip: b}]\n'
  const text = joined(present as unknown as ConfigurationDocument, yaml)
  t.regex(text, /^# The existing VIP main /)
  t.deepEqual(parse(text), { ...present, listeners: [{ name: 'web', vip: 'main' }] })
})

test('imported providers and collectors join those of the cluster, whose settings stay', (t) => {
  const sections = (name: string, maxBytes: number) => ({
    authProviders: { basic: [{ name }] },
    syslog: { collectors: [{ name }] },
    cacheStore: { maxBytes },
  })
  const present = { vips: [], pools: [], listeners: [], ...sections('old', 1) }
  const yaml = JSON.stringify({ ...sections('new', 2), 'x-haechi-part': 'add' })
  const both = [{ name: 'old' }, { name: 'new' }]
  t.deepEqual(parse(joined(present as unknown as ConfigurationDocument, yaml)), {
    ...present,
    authProviders: { basic: both },
    syslog: { collectors: both },
  })
})
