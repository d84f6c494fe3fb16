/** The programs around the soak's cluster: members, an ACME CA with its DNS server, and a Kubernetes API server. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { startKubeApiServer, type KubeApiServer } from '../../interop/kube-apiserver.ts'
import { namespaceObjects } from '../../interop/kube/large-cluster.ts'
import { createAll } from '../../interop/kube/manifests.ts'
import { startPebble, type Pebble } from '../../interop/pebble.ts'
import { repository, type Lab } from '../../lab/lab.ts'
import { signal } from '../../lab/processes.ts'
import type { Owner } from '../../lab/program.ts'
import { waitFor } from '../../lab/wait.ts'
import { domain, memberPorts, siteVips } from './sites.ts'

/** Visitors verify certificates, so a missed renewal fails their requests. */
export const certificateSeconds = 600

/**
 * Clients and members have machines of their own in a datacenter. Here they get the data plane's priority, or a node
 * that starts beside them would take their CPU.
 */
export const ownMachine: readonly string[] = ['nice', '-n', '-10']

export async function startMembers(lab: Lab, name: string): Promise<void> {
  const host = lab.host(name)
  host.spawn([...ownMachine, process.execPath, join(import.meta.dirname, 'member.ts'), name], {
    daemon: `members-${name}`,
  })
  const listens = async (): Promise<boolean> =>
    (await host.exec(['ss', '-Hltn', `sport = :${memberPorts.at(-1)}`])).stdout !== ''
  await waitFor(`the members on ${name}`, listens, { timeoutMs: 15_000, everyMs: 200 })
}

export async function stopMembers(lab: Lab, name: string): Promise<void> {
  signal(lab.processes.get(`members-${name}`)!.pid, 'SIGKILL')
}

/** On the client's host, from where it reaches the VIPs to validate their names. */
export function startAuthority(owner: Owner, lab: Lab): Promise<Pebble> {
  const host = lab.host('client')
  const dns = { address: host.address, port: 5353 }
  const records = siteVips.map(({ name, address }) => `--address=/${name}.${domain}/${address}`)
  const options = [
    '--no-daemon',
    '--conf-file',
    '--no-resolv',
    '--no-hosts',
    `--port=${dns.port}`,
    `--local=/${domain}/`,
  ]
  host.spawn(['/usr/sbin/dnsmasq', ...options, ...records], { daemon: 'dns' })
  return startPebble(owner, { host, address: host.address, dns, tlsPort: 443, validitySeconds: certificateSeconds })
}

export async function startKubernetes(owner: Owner, lab: Lab): Promise<KubeApiServer> {
  const kube = await startKubeApiServer({ host: lab.host('operator') })
  owner.teardown(() => kube.close())
  const roles = readFileSync(join(repository, 'docs/examples/kubernetes/rbac.yaml'), 'utf8')
  await createAll(kube, roles, ...namespaceObjects(lab, 0))
  return kube
}
