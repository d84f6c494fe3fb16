/** The programs around the soak's cluster: members, an ACME CA with its DNS server, and a Kubernetes API server. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { startKubeApiServer, type KubeApiServer } from '../../interop/kube-apiserver.ts'
import { namespaceObjects } from '../../interop/kube/large-cluster.ts'
import { createAll } from '../../interop/kube/manifests.ts'
import { startPebble, type Pebble } from '../../interop/pebble.ts'
import { repository, type Lab } from '../../lab/lab.ts'
import { matchNodePriority } from '../../lab/priority.ts'
import { signal } from '../../lab/processes.ts'
import type { Owner } from '../../lab/program.ts'
import { waitFor } from '../../lab/wait.ts'
import { domain, memberPorts, siteVips } from './sites.ts'

/** Visitors verify certificates, so a missed renewal fails their requests. */
export const certificateSeconds = 600

export async function startMembers(lab: Lab, name: string): Promise<void> {
  const host = lab.host(name)
  const program = [process.execPath, join(import.meta.dirname, 'member.ts'), name]
  matchNodePriority(host.spawn(program, { daemon: `members-${name}` }).pid!)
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
