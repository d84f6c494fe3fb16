/** A cluster whose CRL has an issuing distribution point, and clients that it covers or does not cover. */
import { get } from 'node:https'
import test from 'ava'
import type { ConfigView, FindingsView } from '../../node/api/contract/types.ts'
import { type Issued, Openssl } from '../../node/traffic/certificates/testing/openssl.ts'
import { untilWith } from '../../testing/until.ts'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [host, port] = ['127.13.73.1', 8443]
const until = untilWith({ everyMs: 300, retriesErrors: true, timeoutMs: 60_000 })
const withOpenssl = skipIf(test, whyNoPrograms('openssl'))

const isServed = ({ pem: cert, key }: Issued): Promise<boolean> =>
  new Promise((resolve) => {
    get({ host, port, cert, key, agent: false, rejectUnauthorized: false }, (response) =>
      resolve(response.resume().statusCode === 200),
    ).on('error', () => resolve(false))
  })

withOpenssl('a client that no CRL covers causes a finding, and a revoked or foreign one does not', async (t) => {
  t.timeout(240_000)
  const openssl = new Openssl(t)
  const issuer = openssl.authority('Root')
  const extensions = ['crlDistributionPoints=URI:http://ca.test/crl']
  const [good, revoked] = ['good', 'revoked'].map((name) => openssl.leaf(name, { issuer, extensions }))
  const scope = openssl.listExtensions(
    'issuingDistributionPoint=critical,@point',
    '[point]',
    'fullname=URI:http://ca.test/crl',
  )
  const revocations = openssl.revocationList(issuer, [revoked!.serial], scope)
  const server = openssl.leaf('server.test')
  const cluster = new LoopbackCluster(host, ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const read = async <View>(path: string): Promise<View> => (await cluster.api<View>('node1', 'GET', path)).body
  const put = async (path: string, body: object): Promise<void> => {
    const headers = path === '/config' ? { 'if-match': `"${(await read<ConfigView>(path)).revision}"` } : {}
    const response = await cluster.api('node1', 'PUT', path, body, headers)
    t.true(response.status < 300, JSON.stringify(response.body))
  }
  const findings = async () =>
    (await read<FindingsView>('/findings')).findings.filter(({ code }) => code === 'crl-missing')
  await put('/certificates/staff', { kind: 'authority', certificates: issuer.pem, revocations })
  await put('/certificates/server', { certificate: server.pem, key: server.key })
  const tls = { certificates: ['server'], clientAuth: { mode: 'required', authority: 'staff' } }
  const routes = [{ name: 'all', respond: { status: 200 } }]
  await put('/config', { haechi: 1, listeners: [{ name: 'web', address: host, port, protocol: 'https', tls, routes }] })
  await until('a covered client is served', () => isServed(good!))

  for (const client of [revoked!, openssl.leaf('foreign'), openssl.leaf('plain', { issuer })]) {
    t.deepEqual(await findings(), [])
    t.false(await isServed(client))
  }
  const finding = await until('the finding appears', async () => (await findings())[0])
  t.like(finding, { object: 'web', severity: 'critical' })
  t.regex(finding.cause, /authority staff lacks a CRL for the chain of CN=plain, issued by CN=Root/)
  t.regex((await cluster.haechi('node1', 'status')).output, /listener web refuses clients that no CRL covers/)

  await put('/config', { haechi: 1 })
  await until('the finding ends with its listener', async () => (await findings()).length === 0)
})
