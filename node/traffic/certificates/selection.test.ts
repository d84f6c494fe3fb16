import test from 'ava'
import { makeCertificate } from './testing/chain.ts'
import { atOnce } from '../../base/slices/steps.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { selectionOf, storeOf } from './selection.ts'

test('an exact name wins over an earlier wildcard, which covers one label only', async (t) => {
  const stored: StoredCertificate[] = []
  for (const name of ['*.shop.test', 'www.shop.test']) {
    const { pem } = await makeCertificate(name, { names: [name] })
    stored.push({ name, kind: 'key-pair', chain: pem, ocspResponse: new Uint8Array() } as StoredCertificate)
  }
  const select = atOnce(selectionOf({ certificates: stored.map(({ name }) => name) }, storeOf(stored)))
  const served = ['www.shop.test', 'a.shop.test', 'a.b.shop.test'].map(select)
  t.deepEqual(served, ['www.shop.test', '*.shop.test', undefined])
})
