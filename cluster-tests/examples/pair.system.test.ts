/**
 * The example of a pair without a witness. `drill -- pair` plays its failover on a lab; here it has to be valid, and
 * made for that lab.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import type { ConfigurationDocument } from '../../node/api/contract/types.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { labPlan } from '../lab/plan.ts'

test('pair.yaml: valid, with the addresses of the lab', (t) => {
  const document = parse(
    readFileSync(join(import.meta.dirname, '../../docs/examples', 'pair.yaml'), 'utf8'),
  ) as ConfigurationDocument
  t.true(validateDocument(document).ok)
  const { hosts, vip } = labPlan('example', 'unwitnessed')!
  t.is(document.vips[0]?.address, vip)
  t.is(document.failover?.gateway, hosts.find(({ kind }) => kind === 'client')?.address)
  t.deepEqual(
    document.pools[0]?.members.map(({ address }) => address),
    hosts.filter(({ kind }) => kind === 'backend').map(({ address }) => address),
  )
})
