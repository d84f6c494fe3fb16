import test from 'ava'
import { warningsOf } from '../../config/submission/submission.ts'
import { validateDocument } from '../../config/validate.ts'

const header = 'X-Spiffe-Id'
const poolAt = (name: string, address: string) => ({ name, members: [{ name: 'a', address, port: 80 }] })
const mesh = {
  name: 'mesh',
  address: '192.0.2.9',
  port: 443,
  protocol: 'https',
  pool: 'shop',
  tls: { certificates: ['svid'], clientAuth: { mode: 'required', authority: 'roots' } },
  spiffe: { allow: ['spiffe://example.org'], header },
}

function warned(other: object): string[] {
  const checked = validateDocument({
    pools: [poolAt('shop', '192.0.2.1'), poolAt('alias', '192.0.2.1'), poolAt('blog', '192.0.2.2')],
    listeners: [mesh, { name: 'web', address: '192.0.2.9', port: 80, ...other }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return warningsOf(checked.document).flatMap(({ field, message }) => (message.includes('can forge') ? field : []))
}

test('a listener that passes a client’s id header to the same members gets a warning', (t) => {
  t.deepEqual(warned({ pool: 'shop' }), ['/listeners/1'])
  t.deepEqual(warned({ pool: 'blog', routes: [{ name: 'r', paths: ['/shop'], pool: 'alias' }] }), ['/listeners/1'])
})

test('a listener that removes the header, or has other members, gets none', (t) => {
  const headers = { removeRequest: ['x-spiffe-id'] }
  t.deepEqual(warned({ pool: 'blog' }), [])
  t.deepEqual(warned({ pool: 'shop', headers }), [])
  t.deepEqual(warned({ pool: 'blog', routes: [{ name: 'r', paths: ['/shop'], pool: 'shop', headers }] }), [])
  t.deepEqual(warned({ ...mesh, name: 'web', port: 8443 }), [])
})
