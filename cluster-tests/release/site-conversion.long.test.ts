/** The previous release's own code publishes and edits sites at random. Each then converts, and no response changes. */
import test from 'ava'
import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { atOnce } from '../../node/base/slices/steps.ts'
import { convertSites } from '../../node/config/adoption/convert.ts'
import type { Route } from '../../node/config/schema/document.ts'
import { hasRouting } from '../../node/config/expansion/site-routes.ts'
import { reachedRoutes, siteNames } from '../../node/config/sites/reach.ts'
import { certificateFinder } from '../../node/features/sites/edit/certificate-choice.ts'
import { valid } from '../../node/features/sites/testing/drafts.ts'
import { startServer, visit } from '../../node/features/sites/testing/visits.ts'
import { TestProxy } from '../../node/traffic/proxy/testing/proxy.ts'
import { authority, materialOf } from '../../node/traffic/proxy/testing/tls.ts'
import { freePort } from '../../testing/ports.ts'
import { checkOut, unavailableReason } from './checkout.ts'
import { revisionOf } from '../../node/config/testing/revisions.ts'

const { HAECHI_SEED = '1', HAECHI_SEQUENCES = '40' } = process.env
const release = '0.7.0'
const unavailable = unavailableReason(release)
const commandsPerSequence = 12
const paths = '/ /api /api/x /API/x /api/v2/x /docs/x /old/x /admin/x'.split(' ')
const wildcards = ['*.corp.test', '*.apps.test']
const certificates = { old: wildcards, next: wildcards }
const store = { certificates: [], hostsOf: (name: string) => certificates[name] && new Set<string>(certificates[name]) }
const firstNames = [['www.corp.test'], ['shop.corp.test', 'store.corp.test'], ['*.apps.test'], ['one.apps.test']]

let draws = 0
const pick = <Item>(items: readonly Item[]): Item =>
  items[createHash('sha256').update(`${HAECHI_SEED} ${draws++}`).digest().readUInt32BE() % items.length]!

/** The commands of the release. Each returns the next document, or the same one if the release refuses it. */
async function commandsIn(directory: string) {
  const files =
    'publish/publish publish/findings edit/draft edit/edit edit/canary edit/maintenance edit/access edit/check'
  const modules = files.split(' ').map((file) => import(join(directory, `node/features/sites/${file}.ts`)))
  const code = Object.assign({}, ...(await Promise.all([...modules, import(join(directory, 'node/config/typed.ts'))])))
  const edit = (document, host: string, command: string, body: object) => {
    const draft = code.SiteDraft.of(document, host, store)
    const steps = draft && code[command](draft, body)
    if (steps) atOnce(steps)
    const read = draft?.out.problems.length === 0 && code.validateInput(draft.document)
    if (read.ok) atOnce(code.checkResult(draft, read.document))
    return read.ok && draft.out.problems.length === 0 ? read.document : document
  }
  const publish = (document, body: object) =>
    code.validateInput(atOnce(code.publish(document, store, body, new code.Findings())).input).document
  return { edit, publish, empty: code.validateInput({}).document }
}

function turnsOf({ pools = [] }: Route): number {
  const weights = pools.map(({ weight }) => weight).filter((weight) => weight > 0)
  return weights.length > 1 ? weights.reduce((sum, weight) => sum + weight) : 1
}

function drawCommand(hosts: string[], servers: string[], ports: number[]): [string, object] {
  const path = pick(['/api', '/api/v2', '/docs', '/old'])
  const name = `name-${draws}.corp.test`
  const rule = pick<object>([
    { servers },
    { servers, replacePrefix: '/' },
    { status: 451 },
    { redirect: '/new', keepPath: true },
  ])
  const edits = [
    { hosts: pick([[...hosts, name], [name]]) },
    { servers },
    { certificate: 'next' },
    { rules: [{ path, ...rule }] },
    { rules: [{ path, ...rule }] },
    { removeRules: [path] },
    { pathLimits: { path, timeout: '5m' } },
    { sticky: pick(['cookie', 'source']) },
    { healthPath: '/up' },
    { errorPage: { body: 'Sorry' } },
    {
      https: pick([
        { redirect: false },
        { redirect: true },
        { redirect: true, certificate: 'old', httpsPort: ports[1] },
      ]),
    },
    { addAddress: { httpPort: ports[2], httpsPort: ports[3] } },
    { redirectFrom: { hosts: [name] } },
    { redirectTo: pick(['www.corp.test', '']) },
  ]
  return pick<[string, object]>([
    ...edits.map((body): [string, object] => ['editSite', body]),
    ['setCanary', { servers, percent: pick([0, 100]) }],
    ['setMaintenance', { enabled: pick([true, false, false]) }],
    ['setAccess', { path: '/admin', allow: ['10.0.0.0/8'] }],
  ])
}

;(unavailable === undefined ? test : test.skip)(
  `all sites that ${release} makes convert ${unavailable ?? ''}`.trim(),
  async (t) => {
    t.timeout(900_000)
    const directory = mkdtempSync(join(tmpdir(), 'haechi-conversion-'))
    const proxy = await TestProxy.start()
    const servers = await Promise.all(Array.from({ length: 16 }, startServer))
    t.teardown(() => Promise.all([proxy.stop(), ...servers.map((server) => server.close())]))
    t.teardown(() => rmSync(directory, { recursive: true }))
    const { edit, publish, empty } = await commandsIn(checkOut(release, directory).directory)
    const keyPairs = Object.entries(certificates).map(([name, hosts]) =>
      authority.issue(name, hosts, { subject: name }),
    )
    await proxy.proxy.setTlsMaterial(await materialOf({ keyPairs: await Promise.all(keyPairs) }))
    const ports = [await freePort(), await freePort(), await freePort(), await freePort()]
    const drawServers = (): string[] => [`127.0.0.1:${pick(servers).port}`]
    const faults: string[] = []
    const counts = { commands: 0, names: 0, converted: 0, responses: 0 }
    for (let round = 0; round < Number(HAECHI_SEQUENCES); round++) {
      const place = { address: '127.0.0.1', httpPort: ports[0] }
      const secure = { certificate: 'old', httpsPort: ports[1] }
      let made = firstNames.reduce(
        (document, hosts) =>
          publish(document, { hosts, servers: drawServers(), ...place, ...pick([secure, secure, { tls: false }]) }),
        empty,
      )
      const titles: string[] = []
      for (let step = 0; step < commandsPerSequence; step++) {
        const host = pick(siteNames(made))
        const [command, body] = drawCommand([host], drawServers(), ports)
        const next = edit(made, host, command, body)
        if (next !== made) titles.push(`${host} ${JSON.stringify(body)}`)
        made = next
      }
      const before = valid(made)
      const names = siteNames({ listeners: before.listeners })
      const { document: after, refused } = atOnce(
        convertSites(revisionOf(before), names, certificateFinder(before, store)),
      )
      const responsesWith = async (document: object) => {
        await proxy.apply(document)
        const hosts = [...names.map((name) => name.replace('*', 'any')), 'unknown.test']
        const responses: string[] = []
        for (const listener of before.listeners)
          for (const host of hosts) {
            // A split starts at a random turn. One full round, with no other request in between, gives each pool its share.
            const turns = Math.max(1, ...reachedRoutes(listener, host).map(turnsOf))
            const repeated = paths.flatMap((path) => Array<string>(turns).fill(path))
            const visits = await visit(listener.port, listener.protocol === 'https', host, repeated)
            responses.push(...visits.map((one) => JSON.stringify(one)).sort())
          }
        return responses
      }
      const [was, now] = [await responsesWith(before), await responsesWith(after)]
      const at = was.findIndex((response, index) => response !== now[index])
      const entries = after.sites
        ?.filter(hasRouting)
        .flatMap(({ hosts, redirectFrom = [] }) => [...hosts, ...redirectFrom])
      const problems = [
        ...[...refused].map(([host, { text }]) => `${host}: ${text}`),
        ...(at < 0 ? [] : [`${was[at]} became ${now[at]}`]),
      ]
      if (problems.length > 0) faults.push([`sequence ${round}`, ...problems, ...titles].join('\n  '))
      counts.commands += titles.length
      counts.names += names.length
      counts.converted += names.filter((name) => entries?.includes(name)).length
      counts.responses += was.length
    }
    t.log([`HAECHI_SEED=${HAECHI_SEED}: ${JSON.stringify(counts)}`, ...faults].join('\n'))
    t.is(faults.length, 0)
    t.is(counts.converted, counts.names)
  },
)
