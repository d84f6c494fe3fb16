/**
 * Global load balancing through a real unbound: two sites, each a cluster of one node with a VIP and a backend, and
 * clients in two networks. Needs root.
 */
import test from 'ava'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { GslbView } from '../../node/features/gslb/api-schemas.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { powerOff } from '../drills/faults.ts'
import { createLab, openLab, type Lab, type LabHost } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'
import { logTime } from '../../testing/logged-times.ts'

demand('real-timing')

const east = { name: 'east', node: 'node1', vip: '10.77.0.101', backend: 'backend1', clients: '10.81.0' }
const west = { name: 'west', node: 'node2', vip: '10.77.0.102', backend: 'backend2', clients: '10.82.0' }
const sites = [east, west]
type Site = typeof east

const zone = 'gslb.example'
const secret = 'the secret of both sites in this test'
const ttlSeconds = 1
const patience = { timeoutMs: 60_000, everyMs: 100 }
const name = `gslb${process.pid}`
const unavailable = whyNoRoot() || whyNoPrograms('ip', 'nft', 'ss', 'ping', 'unbound', 'dig', 'curl')
const labTest = skipIf(test.serial, unavailable)
let lab: Lab

const resolver = (): LabHost => lab.host('backend3')

async function run(host: LabHost, ...argv: string[]): Promise<string> {
  const { code, stdout, stderr } = await host.exec(argv, { timeoutMs: 60_000 })
  if (code !== 0) throw new Error(`${host.name}: ${argv.join(' ')}: ${stderr || stdout}`)
  return stdout.trim()
}

function documentOf(site: Site): unknown {
  const targets = sites.map(({ name, vip }) => ({ address: vip, site: name, listener: 'web' }))
  const byNetwork = targets.map((target, at) => ({ ...target, sources: [`${sites[at]!.clients}.0/24`] }))
  const member = { name: site.backend, address: lab.host(site.backend).address, port: ports.backend }
  return {
    haechi: 1,
    vips: [{ name: 'front', address: site.vip, prefixLength: 24 }],
    pools: [{ name: 'web', members: [member], healthCheck: { type: 'http', path: '/health', interval: '250ms' } }],
    listeners: [
      { name: 'web', vip: 'front', port: ports.listener, protocol: 'http', pool: 'web' },
      { name: 'dns', vip: 'front', port: 53, protocol: 'dns' },
    ],
    gslb: {
      site: site.name,
      // In the middle of a rotation: only east has the new secret.
      ...(site === east ? { secret: `new ${secret}`, previousSecret: secret } : { secret }),
      sites: sites.map(({ name, vip }) => ({ name, addresses: [vip] })),
      zones: [
        {
          name: zone,
          nameServers: sites.map(({ name }) => `ns-${name}`),
          records: sites.map(({ name, vip }) => ({ name: `ns-${name}`, type: 'A', value: vip })),
          names: [
            { name: 'www', policy: 'failover', ttl: `${ttlSeconds}s`, targets },
            { name: 'near', policy: 'networks', ttl: '10s', targets: byNetwork },
          ],
        },
      ],
    },
  }
}

async function startSite(site: Site): Promise<void> {
  const node = lab.node(site.node)
  const { address } = node.host
  const addresses = ['--address', `${address}:${ports.consensus}`, '--api', `${address}:${ports.api}`]
  await run(node.host, ...node.command('init', '--dir', node.directory, '--name', node.name, ...addresses))
  await node.start()
  await lab.cluster.apply(documentOf(site), node)
}

async function startResolver(): Promise<void> {
  const file = join(lab.directory, 'unbound.conf')
  writeFileSync(
    file,
    `server:
  interface: ${resolver().address}
  access-control: 10.0.0.0/8 allow
  username: ""
  chroot: ""
  pidfile: ""
  directory: ${lab.directory}
  use-syslog: no
  do-ip6: no
  use-caps-for-id: yes
  module-config: "subnetcache iterator"
  send-client-subnet: 10.77.0.0/24
stub-zone:
  name: ${zone}
${sites.map(({ vip }) => `  stub-addr: ${vip}`).join('\n')}
`,
  )
  resolver().spawn(['unbound', '-d', '-c', file], { daemon: 'unbound' })
  for (const { clients } of sites) {
    await run(lab.host('client'), 'ip', 'address', 'add', `${clients}.5/24`, 'dev', 'eth0')
    await run(resolver(), 'ip', 'route', 'add', `${clients}.0/24`, 'via', lab.host('client').address)
  }
}

/** The addresses of a name in the zone, from the resolver or from one site. */
function lookUp(label: string, server = resolver().address, ...options: string[]): Promise<string> {
  const argv = ['dig', '+short', '+tries=1', '+time=2', ...options, `@${server}`, `${label}.${zone}`, 'A']
  return run(lab.host('client'), ...argv)
}

async function waitForAddress(label: string, server: string, expected: Site, ...options: string[]): Promise<void> {
  const look = async (): Promise<true | string> => {
    const found = await lookUp(label, server, ...options)
    return found === expected.vip || `got "${found}"`
  }
  await waitFor(`${label} at ${server} pointing to ${expected.name}`, look, patience)
}

/** Waits until a client that resolves `www` gets a response from the site's backend. */
async function waitForClientAt(site: Site): Promise<void> {
  const look = async (): Promise<true | string> => {
    const address = await lookUp('www')
    if (address !== site.vip) return `got "${address}"`
    const body = await run(lab.host('client'), 'curl', '-sm2', '--noproxy', '*', `http://${address}:${ports.listener}/`)
    return body === site.backend || body
  }
  await waitFor(`a client at ${site.name}`, look, patience)
}

/** Waits until each site returns each site to its clients, and says that both are up. */
async function waitForBothSites(): Promise<void> {
  for (const server of sites) {
    const look = async (): Promise<true | string> => {
      const view = await lab.node(server.node).get<GslbView>('/gslb')
      const states = [...view.sites, ...view.names.flatMap(({ targets }) => targets)].map(({ state }) => state)
      return states.every((state) => state === 'up') || JSON.stringify(view)
    }
    await waitFor(`both sites up at ${server.name}`, look, patience)
    for (const site of sites) await waitForAddress('near', server.vip, site, `+subnet=${site.clients}.0/24`)
  }
}

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  lab = await createLab({ name, kind: 'unwitnessed' })
  mkdirSync(join(lab.directory, 'data'), { mode: 0o700 })
  const starts = [lab.startBackends(), startResolver(), ...sites.map(startSite)]
  // After a failure, nothing may start once the lab is destroyed.
  await Promise.allSettled(starts)
  await Promise.all(starts)
  await waitForBothSites()
  await waitForClientAt(east)
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

labTest('clients from two networks get their own sites from one resolver, also from its cache', async (t) => {
  t.timeout(120_000)
  const order = [east, west, east, west]
  // With a wrong scope, the resolver would give the second network the first one's cached address in every round.
  const look = async (): Promise<true | string> => {
    const found: string[] = []
    for (const { clients } of order) found.push(await lookUp('near', undefined, '-b', `${clients}.5`))
    return order.every(({ vip }, at) => found[at] === vip) || found.join(', ')
  }
  await t.notThrowsAsync(waitFor('each network at its own site', look, patience))
})

labTest('a site without members loses its clients, although it accepts connections', async (t) => {
  t.timeout(180_000)
  const backend = lab.host(east.backend)
  const setHealth = (state: string): Promise<string> =>
    run(backend, 'curl', '-sXPOST', '--noproxy', '*', `http://${backend.address}:${ports.backend}/${state}`)
  await setHealth('down')
  for (const { vip } of sites) await t.notThrowsAsync(waitForAddress('www', vip, west))
  await setHealth('up')
  await waitForBothSites()
})

labTest('both sites keep responding while the link between them is cut', async (t) => {
  t.timeout(180_000)
  await lab.host(east.node).cutFrom([west.node])
  for (const [site, other] of [sites, sites.toReversed()] as [Site, Site][]) {
    await waitForAddress('near', site.vip, site, `+subnet=${other.clients}.0/24`)
    await waitForAddress('www', site.vip, site)
    const look = async (): Promise<true | undefined> => {
      const view = await lab.node(site.node).get<GslbView>('/gslb')
      return view.sites.find(({ name }) => name === other.name)?.state === 'unreachable' || undefined
    }
    await t.notThrowsAsync(waitFor(`${other.name} unreachable at ${site.name}`, look, patience))
  }
  await lab.host(east.node).heal()
  await waitForBothSites()
})

labTest('after a site loses power, clients reach the other', async (t) => {
  t.timeout(180_000)
  await waitForClientAt(east)
  const startMs = performance.now()
  await powerOff.begin(lab.node(east.node), { lab, system: lab, random: Math.random }, {})
  await t.notThrowsAsync(waitForClientAt(west))
  logTime(t, `clients at the other site, with a TTL of ${ttlSeconds} s`, performance.now() - startMs)
})
