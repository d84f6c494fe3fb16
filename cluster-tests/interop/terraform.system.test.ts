/** The provider with OpenTofu and a real cluster, starting from the manual's examples. */
import { readFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { freePort } from '../../testing/ports.ts'
import { DevCluster, fetchOnce, freeBasePort, until } from '../e2e/dev-cluster.ts'
import { testWith } from './programs.ts'
import { tofuProgram, tofuWorkspace } from './terraform.ts'
import { startWebServer } from './web-server.ts'

const example = readFileSync(new URL('../../docs/examples/terraform/routes/main.tf', import.meta.url), 'utf8')
const more = `
resource "terraform_data" "late" { input = "127.19.47.13" }
resource "haechi_pool" "cache" {
  name         = "cache"
  health_check = { type = "redis", password = "very-secret", interval = "5 s" }
  members      = [{ name = "a", address = terraform_data.late.output, port = var.port, weight = 1 }]
}
resource "haechi_certificate" "shop" {
  name        = "shop"
  certificate = file("cert.pem")
  key         = file("key.pem")
}
resource "haechi_listener" "secure" {
  name     = "secure"
  vip      = haechi_vip.shop.name
  port     = 18443
  protocol = "https"
  pool     = haechi_pool.cache.name
  tls      = { certificates = [haechi_certificate.shop.name] }
}
`
const imported = `
import {
  to = haechi_map.zones
  id = "zones"
}
resource "haechi_map" "zones" {
  name    = "zones"
  key     = "$host"
  entries = [{ exact = "a.test", value = "a" }]
}
`

testWith(tofuProgram)('create, empty plan, change, drift, import and destroy', async (t) => {
  t.timeout(400_000)
  const cluster = new DevCluster({ vip: '127.19.47.1:18047', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  const port = await freePort()
  await startWebServer(t, '127.19.47.11', port)
  const directory = join(cluster.directory, 'node1')
  const tofu = await tofuWorkspace(t, example + more, { HAECHI_DIR: directory, TF_VAR_port: String(port) })
  const { pem, key } = await makeCertificate('shop.test', { names: ['shop.test'] })
  tofu.write('cert.pem', pem)
  tofu.write('key.pem', String(key.export({ type: 'pkcs8', format: 'pem' })))
  await cluster.ready()
  const config = async () => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const shop = ({ pools }: ConfigurationDocument) => pools.find(({ name }) => name === 'shop')!
  const changeByHand = async (change: (document: ConfigurationDocument) => void): Promise<void> => {
    const { document: body, revision } = await config()
    change(body)
    t.like(await cluster.api('node1', 'PUT', '/config', body, { 'if-match': `"${revision}"` }), { status: 200 })
  }
  const status = async (path: string) => (await fetchOnce(`http://127.19.47.2:${port}${path}`)).status
  const original = (await config()).document

  const created = await tofu.run('apply -auto-approve')
  t.regex(created, /12 added/)
  t.notRegex(created, /very-secret|PRIVATE KEY/)
  await until('the site responds', async () => (await status('/')) === 200)
  t.is(await status('/admin'), 403)
  t.regex(await tofu.run('plan -detailed-exitcode'), /No changes/)

  await changeByHand((document) => {
    shop(document).retries = 5
    shop(document).members.push({ ...shop(document).members[0]!, name: 'by-hand', address: '127.19.47.14' })
    document.listeners.find(({ name }) => name === 'shop')!.routes.reverse()
    document.maps = [{ name: 'zones', key: '$host', entries: [{ exact: 'a.test', value: 'a' }] }]
  })
  tofu.write('main.tf', example.replace('status = 403', 'status = 404').replace('0/8', '0/9') + more + imported)
  // The routes that were reversed by hand serve /admin, and the plan refuses it again.
  const [id] = /requests-refused-\w+/.exec(await tofu.run('plan', 1))!
  tofu.write('accept.tf', `provider "haechi" { accept = ["${id}"] }`)
  const planned = await tofu.run('plan -out=saved')
  t.regex(planned, /retries += 5 -> null/)
  t.regex(planned, /1 to import, 0 to add, 4 to change, 0 to destroy/)
  t.regex(await tofu.run('apply saved'), /1 imported, 0 added, 4 changed/)
  const pool = shop((await config()).document)
  t.not(pool.retries, 5)
  t.deepEqual(pool.members.map(({ name }) => name).toSorted(), ['a', 'b', 'by-hand'])
  await until('the deny route is first again', async () => (await status('/admin')) === 404)

  tofu.write(
    'bad.tf',
    'resource "haechi_listener" "bad" {\nname = "bad"\nvip = "shop"\nport = 18444\npool = "shoop"\n}',
  )
  t.regex(await tofu.run('plan', 1), /Error: pool: there is no pool named "shoop"/)
  tofu.write('bad.tf', '')

  t.regex(await tofu.run('destroy -auto-approve', 1), /Hard effect/)
  tofu.write('accept.tf', 'provider "haechi" { accept = ["all"] }')
  t.regex(await tofu.run('destroy -auto-approve'), /13 destroyed/)
  t.deepEqual((await config()).document, { accessLists: [], maps: [], ...original })
  t.is((await cluster.api('node1', 'GET', '/certificates/shop')).status, 404)
})

testWith(tofuProgram)('a site is applied, changed, exported and imported as one resource', async (t) => {
  t.timeout(400_000)
  const cluster = new DevCluster({ vip: '127.19.47.1:18047', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  const port = await freePort()
  for (const last of [11, 12, 13]) await startWebServer(t, `127.19.47.${last}`, port)
  const variables = { HAECHI_DIR: join(cluster.directory, 'node1'), TF_VAR_port: String(port) }
  const main = readFileSync(new URL('../../docs/examples/terraform/main.tf', import.meta.url), 'utf8')
  const tofu = await tofuWorkspace(t, main, variables)
  const { pem, keyPem } = await makeCertificate('shop.example.com', { names: ['shop.example.com'] })
  tofu.write('shop.crt', pem)
  tofu.write('shop.key', keyPem)
  await cluster.ready()
  const config = async () => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const shop = ({ sites }: ConfigurationDocument) => sites!.find(({ name }) => name === 'shop')!
  const status = (path: string) =>
    new Promise((resolve, reject) => {
      const options = { host: '127.19.47.2', port: 8443, path, servername: 'shop.example.com', ca: pem, agent: false }
      get({ ...options, headers: { host: 'shop.example.com' } }, (response) =>
        resolve(response.resume().statusCode),
      ).on('error', reject)
    })
  const original = (await config()).document

  t.regex(await tofu.run('apply -auto-approve'), /3 added/)
  await until('the site responds', async () => (await status('/')) === 200 && (await status('/api')) === 200)
  t.is(await status('/admin'), 403)
  const { document: body, revision } = await config()
  t.deepEqual([body.pools, body.listeners], [original.pools, original.listeners])
  t.regex(await tofu.run('plan -detailed-exitcode'), /No changes/)

  shop(body).servers![0]!.weight = 5
  t.like(await cluster.api('node1', 'PUT', '/config', body, { 'if-match': `"${revision}"` }), { status: 200 })
  t.regex(await tofu.run('apply -auto-approve'), /weight += 5 -> null.*1 changed/s)
  t.is(shop((await config()).document).servers![0]!.weight, 1)
  const drained = await cluster.haechi('node1', 'member', 'drain', `shop/${shop(body).servers![0]!.name}`)
  t.is(drained.code, 0, drained.output)
  t.regex(await tofu.run('plan -detailed-exitcode'), /No changes/)

  const exported = await cluster.haechi('node1', 'config', 'get', '--format', 'terraform')
  t.regex(exported.output, /servers += \["127.19.47.11:\d+", "127.19.47.12:\d+"\]/)
  const other = await tofuWorkspace(t, exported.output, variables)
  t.regex(await other.run('apply -auto-approve'), /\d+ imported, 0 added, 0 changed, 0 destroyed/)

  tofu.write('accept.tf', 'provider "haechi" { accept = ["all"] }')
  t.regex(await tofu.run('destroy -auto-approve'), /3 destroyed/)
  t.deepEqual({ sites: [], ...(await config()).document }, { sites: [], ...original })
})
