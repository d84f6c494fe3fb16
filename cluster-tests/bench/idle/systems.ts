/** The systems of the idle benchmark, each in a lab of its own, with the same sites and health checks. */
import { join } from 'node:path'
import { KeepalivedPair } from '../../drills/keepalived.ts'
import { serviceEnvironment } from '../../lab/cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { runCommand } from '../../lab/network.ts'
import { ports } from '../../lab/plan.ts'
import { processTree } from '../../lab/processes.ts'
import { membersOf, prepareSite } from '../connections/storm-systems.ts'
import { makeCertificate } from '../proxy/systems.ts'
import { install, launcher } from './installation.ts'

export interface System {
  /** The running processes, by the role of their machine. */
  processes(): Promise<Record<string, number[]>>
  /** Runs `haechi` on the first node, and returns its CPU time in milliseconds. */
  commandCpuMs?(...words: string[]): Promise<number>
}

const hosts = Array.from({ length: 10 }, (_, index) => `site${index}.example.com`)

/** Makes a certificate for each site, and returns the addresses of their two servers. */
async function prepareSites(lab: Lab): Promise<string[]> {
  await prepareSite(lab, 2048)
  for (const host of hosts) makeCertificate(join(lab.directory, host), undefined, host)
  return membersOf(lab)
    .slice(0, 2)
    .map(({ address }) => `${address}:${ports.backend}`)
}

/** @param directory takes the installation, and is the home directory of the user who runs commands */
export async function startHaechi(lab: Lab, checkout: string, directory: string): Promise<System> {
  await install(checkout, directory)
  const servers = await prepareSites(lab)
  for (const node of lab.nodes()) {
    node.checkout = { directory, node: join(checkout, `node_modules/node-linux-${process.arch}/bin/node`) }
    node.program = 'dist/node/cli/main.js'
    node.workers = 2
  }
  const first = lab.node('node1')
  const commandCpuMs = async (...words: string[]): Promise<number> => {
    const env = { ...serviceEnvironment(), HOME: directory, HAECHI_DIR: first.directory, TIMEFORMAT: '%3U %3S' }
    const argv = ['bash', '-c', 'time "$@"', 'bash', join(directory, launcher), ...words]
    const { code, stdout, stderr } = await runCommand(argv, { env, timeoutMs: 120_000 })
    if (code !== 0) throw new Error(`haechi ${words.join(' ')}: ${stdout}${stderr}`)
    const [user, system] = stderr.trim().split(/\s/).slice(-2)
    return 1000 * (Number(user) + Number(system))
  }
  await lab.cluster.form(120_000)
  await lab.cluster.apply({ haechi: 1, vips: [{ name: 'front', address: lab.plan.vip, prefixLength: 24 }] }, first)
  for (const host of hosts) {
    const certificate = ['--cert-file', join(lab.directory, host, 'site.pem')]
    await commandCpuMs('site', 'publish', host, '--to', ...servers, ...certificate, '--no-test', '--yes')
  }
  await lab.waitHealthy()
  return {
    commandCpuMs,
    processes: async () => {
      const { holder } = await lab.waitHealthy()
      const of = (name: string): number[] => processTree(lab.node(name).heartPid()!)
      return { holder: of(holder), standby: of(holder === 'node1' ? 'node2' : 'node1'), witness: of('witness') }
    },
  }
}

/** Both programs have their default intervals: 1 s between advertisements, and 2 s between health checks. */
export async function startKeepalived(lab: Lab, program: string): Promise<System> {
  const servers = await prepareSites(lab)
  const backends = hosts.map(
    (host) => `backend ${host}
  option httpchk GET /
${servers.map((server, index) => `  server server${index} ${server} check\n`).join('')}`,
  )
  const sections = `frontend sites
  bind :80
  bind :443 ssl ${hosts.map((host) => `crt ${join(lab.directory, host, 'site.pem')}`).join(' ')} alpn h2,http/1.1
  http-request redirect scheme https unless { ssl_fc }
  use_backend %[req.hdr(host),lower]
${backends.join('')}`
  await new KeepalivedPair(lab, 'haproxy', { program, sections }).start(1)
  const of = (node: string): number[] =>
    ['keepalived', 'proxy'].flatMap((service) => processTree(lab.processes.get(`${service}-${node}`)!.pid))
  return { processes: () => Promise.resolve({ holder: of('node1'), standby: of('node2') }) }
}
