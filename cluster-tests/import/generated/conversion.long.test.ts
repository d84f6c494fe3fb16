/** Converting routes into entries changes nothing that a client or a member sees through the real proxy. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { Agent, request, type IncomingMessage, type RequestOptions } from 'node:http'
import { Agent as SecureAgent, request as secureRequest } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { atOnce } from '../../../node/base/slices/steps.ts'
import { convertSites } from '../../../node/config/adoption/convert.ts'
import type { CertificateOf } from '../../../node/config/adoption/front.ts'
import type { ConfigurationDocument, Listener } from '../../../node/config/schema/document.ts'
import { namesOn, siteNames } from '../../../node/config/sites/reach.ts'
import { toYaml } from '../../../node/config/yaml/yaml.ts'
import { wildcardOf } from '../../../node/config/values/host-patterns.ts'
import { selectionOf } from '../../../node/traffic/certificates/selection.ts'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../../testing/ports.ts'
import { scratchDirectory } from '../../lab/program.ts'
import { startHaechi } from '../../lab/standalone.ts'
import { Draw, folders, officeAddress } from './draw.ts'
import { certificates, probedHosts, sources, type Ground } from './shared-ports.ts'
import { startMember } from './traffic.ts'
import { expandedOf, revisionOf } from '../../../node/config/testing/revisions.ts'

const { HAECHI_SEED = '1', HAECHI_SITES = '15', HAECHI_REPLAY } = process.env
const numbers = HAECHI_REPLAY?.split(',').map(Number) ?? [...Array(Number(HAECHI_SITES)).keys()]
/** Below these shares, the converter has become worse. */
const leastShare: Readonly<Record<string, number>> = { nginx: 0.8, HAProxy: 0.7, 'BIG-IP': 0.8, 'hand-made': 0.5 }

const certificateOf: CertificateOf = ({ tls }, host) =>
  tls && atOnce(selectionOf(tls, { hostsOf: (name) => new Set(certificates[name]) }))(host)

const probes: readonly RequestOptions[] = [
  ...['/', '/app.js', '/SHOP/item'].map((path) => ({ path })),
  ...folders.flatMap((folder) => [{ path: folder }, { path: `${folder}/item?n=1` }]),
  { path: '/private/app.js', localAddress: officeAddress },
  { path: '/docs/item', method: 'PUT' },
]

/** The response, the certificate, and what the member has got. */
async function ask(listener: Listener, agent: Agent, host: string, probe: RequestOptions) {
  const { protocol, address, port } = listener
  const options = { host: address, port, agent, headers: { host }, servername: host, rejectUnauthorized: false }
  const outgoing = (protocol === 'https' ? secureRequest : request)({ ...options, ...probe }).end()
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage]
  const certificate = protocol === 'https' && (response.socket as TLSSocket).getPeerCertificate().subject.CN
  const { location, 'x-stage': stage, 'cache-control': caching } = response.headers
  const body = await text(response)
  // Error pages have a reference id.
  const seen = [response.statusCode, location, stage, caching, response.statusCode === 200 && body]
  // For a name that no route lists, any certificate that has it will do.
  const isListed = namesOn(listener).some((name) => name === host || name === wildcardOf(host))
  const covers = certificates[certificate]?.some((name) => name === host || name === wildcardOf(host))
  return `${JSON.stringify([...seen, covers])} certificate ${isListed ? certificate : ''}`
}

async function observe(listeners: readonly Listener[]): Promise<Map<string, string>> {
  const results = new Map<string, string>()
  const askAll = async (listener: Listener, host: string): Promise<void> => {
    const agent = new (listener.protocol === 'https' ? SecureAgent : Agent)({ keepAlive: true, maxCachedSessions: 0 })
    for (const probe of probes)
      results.set(`${listener.name} ${host} ${JSON.stringify(probe)}`, await ask(listener, agent, host, probe))
    agent.destroy()
  }
  await Promise.all(listeners.flatMap((listener) => probedHosts.map((host) => askAll(listener, host))))
  return results
}

/** @returns a function that makes a document active */
async function startProxy(t: ExecutionContext): Promise<(document: ConfigurationDocument) => Promise<void>> {
  const directory = scratchDirectory(t)
  for (const [name, names] of Object.entries(certificates)) {
    const { pem, keyPem } = await makeCertificate(name, { names: [...names] })
    writeFileSync(join(directory, `${name}.pem`), pem + keyPem)
  }
  const listeners = [{ name: 'first', address: '127.0.0.1', port: await freePort() }]
  const proxy = await startHaechi(t, { listeners }, { workers: 1, arguments: ['--certificates', directory] })
  return async (document) => {
    const { length } = proxy.output()
    writeFileSync(proxy.file, JSON.stringify(document))
    proxy.process.kill('SIGHUP')
    await proxy.until('the document is active', () =>
      expandedOf(document).listeners.every(({ name }) => proxy.output().includes(`listener ${name}: `, length)),
    )
  }
}

async function groundOf(t: ExecutionContext): Promise<Ground> {
  const members = []
  for (let at = 0; at < 7; at++) {
    const [steady, failing] = [await startMember(t, `pool${at}`), await startMember(t, `pool${at}`)]
    members.push({ steady: steady.address, failing: failing.address })
  }
  return { httpPort: await freePort(), httpsPort: await freePort(), members }
}

for (const [source, drawFrom] of Object.entries(sources))
  test.serial(`the conversion of ${source} sites changes no response, member, path or certificate`, async (t) => {
    t.timeout(600_000)
    const [ground, activate] = [await groundOf(t), await startProxy(t)]
    const causes: string[] = []
    let converted = 0
    for (const number of numbers) {
      const draw = new Draw(Number(HAECHI_SEED), number)
      const { text: file, routed, offered } = drawFrom(draw, ground)
      const convert = (from: ConfigurationDocument, names: string[]) =>
        atOnce(convertSites(revisionOf(from), names, certificateOf))
      const names = siteNames(routed)
      const all = convert(routed, names)
      converted += all.converted.length
      for (const { code, params } of all.refused.values()) causes.push(params?.cause?.code ?? code)
      const single = convert(routed, names.length === 0 ? [] : [draw.oneOf(names)]).document
      const results = { all: all.document, single, 'the rest afterwards': convert(single, names).document, offered }
      await activate(routed)
      const expected = await observe(routed.listeners)
      const seen = new Set([undefined, JSON.stringify(routed)])
      for (const [kind, document] of Object.entries(results)) {
        if (seen.has(JSON.stringify(document))) continue
        seen.add(JSON.stringify(document))
        await activate(document!)
        // An entry has the certificate that its nginx server names, which routes alone cannot say.
        const compared = (result = ''): string =>
          kind === 'offered' && source === 'nginx' ? result.split(' certificate ')[0]! : result
        const observed = [...(await observe(routed.listeners))]
        const differences = observed.filter(([key, one]) => compared(one) !== compared(expected.get(key)))
        if (differences.length === 0) continue
        const examples = differences.slice(0, 3).map(([key, one]) => `${key}\n  ${expected.get(key)}\n  ${one}`)
        t.log([file, ...[routed, document!].map((one) => toYaml(one, { omitDefaults: true }))].join('\n---\n'))
        t.fail(`HAECHI_SEED=${HAECHI_SEED} HAECHI_REPLAY=${number} (${kind})\n${examples.join('\n')}`)
      }
    }
    const total = converted + causes.length
    const counts = [...Map.groupBy(causes, String)].map(([cause, { length }]) => `${cause} ${length}`)
    t.log(`${source}: ${converted} of ${total} sites convert; ${counts.join(', ')}`)
    t.true(HAECHI_REPLAY !== undefined || converted >= leastShare[source]! * total)
  })
