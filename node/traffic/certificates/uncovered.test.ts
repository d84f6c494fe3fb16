/** Which hosts count as having no valid certificate. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { checkCertificates } from '../../observe/findings/certificates.ts'
import type { Evidence } from '../../observe/findings/finding.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { makeCertificate, type MakeOptions } from './testing/chain.ts'
import { orderGraceMs, UncoveredHosts } from './uncovered.ts'
import { effectiveOf } from '../../config/testing/revisions.ts'

const stored = async (name: string, options: MakeOptions) =>
  ({ name, kind: 'key-pair', chain: (await makeCertificate(name, options)).pem }) as StoredCertificate
const certificates = [
  await stored('shop', { names: ['shop.test', 'a.wild.test'] }),
  await stored('future', { names: ['future.test'], fromDays: 1 }),
  await stored('expired', { names: ['expired.test'], fromDays: -9, days: -1 }),
]

function findingsAt(watch: UncoveredHosts, nowMs: number, routes: object[], more: object = {}) {
  const tls = { certificates: ['shop', 'future', 'expired', 'ordered'] }
  const document = {
    vips: [],
    pools: [],
    acme: { accounts: [], certificates: [{ name: 'ordered', hosts: ['new.test'] }] },
    listeners: [{ name: 'front', protocol: 'https', tls, routes, ...more }],
  }
  atOnce(watch.update(effectiveOf(document as unknown as ConfigurationDocument), certificates, nowMs))
  return [...checkCertificates({ uncoveredHosts: watch.byListener } as Evidence)]
}
const route = (host: string, more: object = {}) => ({ name: host, hosts: [host], pool: 'web', ...more })

test('a host without a certificate, or with one that is not valid yet, is a critical finding', (t) => {
  const routes = ['Shop.test', 'blog.test', 'future.test', '*.bare.test'].map((host) => route(host))
  const sites = ['blog.test', 'future.test', '*.bare.test']
  t.like(findingsAt(new UncoveredHosts(), 0, routes), [
    { code: 'certificate-missing', object: 'front', severity: 'critical', sites, detail: sites.join(', ') },
  ])
  t.deepEqual(findingsAt(new UncoveredHosts(), 0, routes, { enabled: false }), [])
  t.deepEqual(findingsAt(new UncoveredHosts(), 0, routes, { managedBy: 'kubernetes/a' }), [])
})

test('hosts that need no certificate here, or have their own alarm, are no finding', (t) => {
  const routes = [
    ...['expired.test', '*.wild.test', '192.0.2.1'].map((host) => route(host)),
    route('through.test', { passthrough: true }),
    route('off.test', { enabled: false }),
  ]
  t.deepEqual(findingsAt(new UncoveredHosts(), 0, routes), [])
})

test('a new host may wait for its ACME order, but not for ever', (t) => {
  const watch = new UncoveredHosts()
  for (const nowMs of [1000, orderGraceMs]) t.deepEqual(findingsAt(watch, nowMs, [route('new.test')]), [])
  t.like(findingsAt(watch, orderGraceMs + 1000, [route('new.test')]), [
    { sites: ['new.test'], dueTo: ['acme-failing/ordered'] },
  ])
})
