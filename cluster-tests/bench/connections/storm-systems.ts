/** The two systems of the storm benchmark in a lab, with the same certificate, members and health checks. */
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KeepalivedPair } from '../../drills/keepalived.ts'
import { describe, seedDocument } from '../../lab/cluster.ts'
import type { Lab, LabHost } from '../../lab/lab.ts'
import { ports } from '../../lab/plan.ts'
import { makeCertificate } from '../proxy/systems.ts'

export const httpsPort = 443
const fileOf = (lab: Lab, name = ''): string => join(lab.directory, 'storm', name)
export const membersOf = (lab: Lab): LabHost[] => lab.hosts().filter(({ plan }) => plan.kind === 'backend')

/** Makes the certificate and starts HAProxy as the members, because the lab's own would be the bottleneck. */
export async function prepareSite(lab: Lab, rsaBits: number): Promise<void> {
  makeCertificate(fileOf(lab), rsaBits)
  const file = fileOf(lab, 'member.cfg')
  writeFileSync(
    file,
    `global
  nbthread 1
  maxconn 8000
frontend member
  mode http
  timeout client 10m
  bind :${ports.backend}
  http-request return content-type text/plain string ok
`,
  )
  for (const host of membersOf(lab)) host.spawn(['haproxy', '-db', '-f', file], { daemon: host.name })
  await lab.startBackends()
}

export async function startHaechi(lab: Lab): Promise<void> {
  // The nodes start from source, which is slow on a busy machine.
  await lab.cluster.form(120_000)
  await lab.startCluster()
  const node = lab.node('node1')
  const [certificate, key] = ['site.crt', 'site.key'].map((name) => readFileSync(fileOf(lab, name), 'utf8'))
  const { status, body } = await node.api('PUT', '/certificates/site', { certificate, key })
  if (status >= 300) throw new Error(`PUT /certificates/site: ${status} ${describe(body)}`)
  const tls = { certificates: ['site'] }
  const listeners = [{ name: 'https', vip: 'front', port: httpsPort, protocol: 'https', tls, pool: 'web' }]
  await lab.cluster.apply({ ...seedDocument(lab), listeners }, node)
}

/** Both HAProxy processes get the same ticket keys, so that sessions resume after a failover as they do on Haechi. */
export async function startKeepalived(lab: Lab, program: string, advertSeconds: number): Promise<KeepalivedPair> {
  const keys = fileOf(lab, 'ticket.keys')
  writeFileSync(keys, Array.from({ length: 3 }, () => `${randomBytes(80).toString('base64')}\n`).join(''))
  const servers = membersOf(lab).map(
    ({ name, address }) => `  server ${name} ${address}:${ports.backend} check inter 1s rise 1\n`,
  )
  const sections = `listen https
  bind :${httpsPort} ssl crt ${fileOf(lab, 'site.pem')} alpn h2,http/1.1 tls-ticket-keys ${keys}
  balance roundrobin
  http-reuse always
  option forwardfor
  option httpchk GET /health
${servers.join('')}`
  const pair = new KeepalivedPair(lab, 'haproxy', { program, sections })
  for (const { host } of pair.nodes()) await host.linkUp()
  await pair.start(advertSeconds)
  return pair
}
