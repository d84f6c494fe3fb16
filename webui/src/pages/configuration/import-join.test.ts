import test from 'ava'
import { parse } from 'yaml'
import type { ConfigurationDocument } from '../../../../node/api/contract/types.ts'
import { joined } from './import-join.ts'

test('VIPs and groups are added; the preferred node and the head comment stay', (t) => {
  const present = { vips: [{ name: 'a' }], pools: [], listeners: [], failover: { preferredNode: 'n1' } }
  const yaml = '# BLOCKED: x\nvips: [{name: b}]\nfailover: {preferredNode: n2, groups: [{name: g}]}\n'
  const text = joined(present as unknown as ConfigurationDocument, yaml)
  t.true(text.startsWith('# BLOCKED: x\n'))
  t.like(parse(text), {
    vips: [{ name: 'a' }, { name: 'b' }],
    failover: { preferredNode: 'n1', groups: [{ name: 'g' }] },
  })
})
