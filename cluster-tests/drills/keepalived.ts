/**
 * What Haechi is compared with: Debian's keepalived on the lab's two nodes, VRRP version 3, node1 preferred. In front
 * of the backends stands the same proxy as in the cluster (`haechi run`), so that only the way of holding the VIP
 * differs, or HAProxy.
 * Never runs beside the cluster: both would hold the same address.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { seedDocument, serviceEnvironment } from '../lab/cluster.ts'
import type { Lab, LabHost } from '../lab/lab.ts'
import { runCommand } from '../lab/network.ts'
import { ports } from '../lab/plan.ts'
import { isAlive, processTree, signal, signalTree, type ProcessRecord } from '../lab/processes.ts'
import { waitFor } from '../lab/wait.ts'
import type { DrillNode, DrillSystem } from './faults.ts'

/** Its version, such as `2.2.7`; undefined where it is not installed. */
export async function keepalivedVersion(): Promise<string | undefined> {
  try {
    const result = await runCommand(['keepalived', '--version'], { env: serviceEnvironment() })
    return /Keepalived v([\d.]+)/.exec(result.stdout + result.stderr)?.[1]
  } catch {
    return undefined
  }
}

/** keepalived.conf of one host. Everything that is not named keeps its default. Pure. */
export function keepalivedConfiguration(
  vip: string,
  priority: number,
  advertSeconds: number,
  moreVips: readonly string[] = [],
  prefixLength = 24,
): string {
  // An advertisement holds at most 255 addresses, of one family. Excluded addresses move without being listed in it.
  const excluded = moreVips.length === 0 ? '' : `  virtual_ipaddress_excluded {\n    ${moreVips.join('\n    ')}\n  }\n`
  return `global_defs {
  vrrp_version 3
}
vrrp_instance front {
  state BACKUP
  interface eth0
  virtual_router_id 77
  priority ${priority}
  advert_int ${advertSeconds}
  virtual_ipaddress {
    ${vip}/${prefixLength}
  }
${excluded}}
`
}

export type PairProxy = 'haechi' | 'haproxy'

interface HaproxyOptions {
  readonly program: string
  /** Appended to haproxy.cfg. */
  readonly sections: string
}

/** haproxy.cfg of one host. `maxconn` is for 10,000 waiting clients, half of which have a member connection. */
function haproxyConfiguration(lab: Lab, name: string): string {
  const backends = lab.hosts().filter((host) => host.plan.kind === 'backend')
  return `global
  maxconn 12000
  no strict-limits
defaults
  mode http
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen web
  bind :${ports.listener}
  bind :::${ports.listener} v6only
  http-response add-header Via "1.1 ${name}"
${backends.map((host) => `  server ${host.name} ${host.address}:${ports.backend}\n`).join('')}`
}

async function answers(lab: Lab, address: string): Promise<boolean> {
  const url = `http://${address}:${ports.listener}/`
  return (await lab.host('client').exec(['curl', '--silent', '--fail', '--max-time', '1', url])).code === 0
}

/** Names in the lab's records: `keepalived-node1`, `proxy-node1`. */
type Service = 'keepalived' | 'proxy'

class KeepalivedNode implements DrillNode {
  readonly host: LabHost
  readonly #lab: Lab
  readonly #directory: string
  readonly #proxy: PairProxy
  readonly #haproxy: HaproxyOptions

  constructor(lab: Lab, host: LabHost, proxy: PairProxy, haproxy: HaproxyOptions) {
    this.#haproxy = haproxy
    this.#proxy = proxy
    this.#lab = lab
    this.host = host
    this.#directory = join(lab.directory, 'keepalived', host.name)
  }

  get name(): string {
    return this.host.name
  }

  configure(priority: number, advertSeconds: number, moreVips: readonly string[]): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 })
    writeFileSync(
      this.#file('keepalived.conf'),
      keepalivedConfiguration(this.#lab.plan.vip, priority, advertSeconds, moreVips, this.host.plan.prefixLength),
      { mode: 0o600 },
    )
    const { pools } = seedDocument(this.#lab)
    // Also listen on the host's own address, so that readiness can be checked before it holds the VIP.
    const listeners = [this.#lab.plan.vip, this.host.address].map((address, i) => ({
      name: `http${i}`,
      address,
      port: ports.listener,
      protocol: 'http',
      pool: 'web',
      via: true,
    }))
    writeFileSync(this.#file('haproxy.cfg'), haproxyConfiguration(this.#lab, this.name) + this.#haproxy.sections)
    // JSON is YAML, too.
    writeFileSync(this.#file('proxy.yaml'), JSON.stringify({ haechi: 1, pools, listeners }))
  }

  launch(): void {
    if (this.#process('proxy') === undefined) {
      // The proxy names itself in `Via` after its host, and namespaces of a lab have the machine's name.
      const command =
        this.#proxy === 'haproxy'
          ? [this.#haproxy.program, '-db', '-f', this.#file('haproxy.cfg')]
          : [process.execPath, 'node/cli/main.ts', 'run', '--config', this.#file('proxy.yaml')]
      this.#spawn('proxy', ['unshare', '--uts', 'sh', '-c', `hostname ${this.name} && exec "$@"`, 'sh', ...command])
    }
    if (this.#process('keepalived') === undefined) {
      // Remove stale pid files after kill -9. keepalived mistakes its unreaped child for a running one.
      for (const name of ['pid', 'vrrp.pid']) rmSync(this.#file(name), { force: true })
      const files = [
        '--use-file',
        this.#file('keepalived.conf'),
        '--pid',
        this.#file('pid'),
        '--vrrp_pid',
        this.#file('vrrp.pid'),
      ]
      this.#spawn('keepalived', [
        'keepalived',
        '--dont-fork',
        '--vrrp',
        '--log-console',
        '--log-detail',
        '--no-syslog',
        ...files,
      ])
    }
  }

  stop(): Promise<void> {
    return this.#stop('keepalived', 'SIGTERM')
  }

  /** HAProxy's graceful stop. */
  stopHaproxy(): Promise<void> {
    return this.#stop('proxy', 'SIGUSR1')
  }

  async #stop(service: Service, name: NodeJS.Signals): Promise<void> {
    const record = this.#process(service)
    if (record === undefined) return
    signal(record.pid, name)
    await waitFor(`end of ${service} on ${this.name}`, () => (isAlive(record) ? 'still running' : true), {
      timeoutMs: 40_000,
      everyMs: 5,
    })
  }

  /**
   * Kills keepalived but not the proxy, which is a separate service. Both processes must end together: the child would
   * otherwise release the address, or the parent would restart the child.
   */
  kill9Tree(): void {
    const record = this.#process('keepalived')
    if (record === undefined) return
    signal(record.pid, 'SIGSTOP')
    for (const pid of processTree(record.pid).toReversed()) signal(pid, 'SIGKILL')
  }
  freezeTree(): void {
    this.#signal('keepalived', 'SIGSTOP')
    this.#signal('proxy', 'SIGSTOP')
  }
  thaw(): void {
    this.#signal('keepalived', 'SIGCONT')
    this.#signal('proxy', 'SIGCONT')
  }

  /** Ends both services, whatever state they are in; false when neither ran. */
  end(): boolean {
    const ran = [this.#process('keepalived'), this.#process('proxy')].some((record) => record !== undefined)
    this.#signal('keepalived', 'SIGKILL')
    this.#signal('proxy', 'SIGKILL')
    return ran
  }

  /** What does not run or serve yet, or undefined. */
  async missing(): Promise<string | undefined> {
    const service = (['keepalived', 'proxy'] as const).find((name) => this.#process(name) === undefined)
    if (service !== undefined)
      return `${service} does not run on ${this.name}, see ${this.#lab.logFile(`${service}-${this.name}`)}`
    return (await answers(this.#lab, this.host.address)) ? undefined : `the proxy on ${this.name} does not serve`
  }

  async holdsVip(): Promise<boolean> {
    const result = await this.host.exec(['ip', '-o', 'address', 'show', 'dev', 'eth0'])
    return result.stdout.includes(` ${this.#lab.plan.vip}/`)
  }

  #file(name: string): string {
    return join(this.#directory, name)
  }
  #process(service: Service): ProcessRecord | undefined {
    return this.#lab.processes.get(`${service}-${this.name}`)
  }
  #spawn(service: Service, argv: readonly string[]): void {
    this.host.spawn(argv, { daemon: `${service}-${this.name}`, env: serviceEnvironment() })
  }
  #signal(service: Service, name: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    const record = this.#process(service)
    if (record !== undefined) signalTree(record.pid, name)
  }
}

export class KeepalivedPair implements DrillSystem<DrillNode> {
  readonly #lab: Lab
  readonly #nodes: readonly KeepalivedNode[]

  constructor(lab: Lab, proxy: PairProxy = 'haechi', haproxy: HaproxyOptions = { program: 'haproxy', sections: '' }) {
    this.#lab = lab
    this.#nodes = lab
      .hosts()
      .filter((host) => host.plan.kind === 'node')
      .map((host) => new KeepalivedNode(lab, host, proxy, haproxy))
  }

  /** Starts it on both hosts, with kernels as after a boot. Nothing else may hold the VIP. */
  async start(advertSeconds: number, moreVips: readonly string[] = []): Promise<void> {
    for (const [i, node] of this.#nodes.entries()) {
      await node.host.reset()
      node.configure(150 - 50 * i, advertSeconds, moreVips)
      node.launch()
    }
    await this.waitHealthy()
  }

  /** Ends it, and leaves the kernels of hosts on which it ran as after a boot. Safe at any time. */
  async end(): Promise<void> {
    for (const node of this.#nodes) if (node.end()) await node.host.reset()
  }

  node(name: string): KeepalivedNode {
    const node = this.#nodes.find((node) => node.name === name)
    if (node === undefined) throw new Error(`no keepalived on ${name}`)
    return node
  }

  nodes(): readonly DrillNode[] {
    return this.#nodes
  }

  /** Healthy: everything runs and serves, the preferred node alone has the address, and the client finds it there. */
  async waitHealthy(timeoutMs = 30_000): Promise<{ readonly holder: string; readonly term: number }> {
    return await waitFor(
      'a healthy pair with keepalived',
      async () => {
        for (const node of this.#nodes) {
          const missing = await node.missing()
          if (missing !== undefined) return missing
        }
        const holders: string[] = []
        for (const node of this.#nodes) if (await node.holdsVip()) holders.push(node.name)
        const [holder] = holders
        if (holder === undefined || holders.length > 1 || holder !== this.#nodes[0]?.name)
          return `held by ${holders.join(' and ') || 'nobody'}`
        if (!(await answers(this.#lab, this.#lab.plan.vip))) return 'the client gets no response from the VIP'
        // VRRP counts no terms.
        return { holder, term: 0 }
      },
      { timeoutMs, everyMs: 100 },
    )
  }
}
