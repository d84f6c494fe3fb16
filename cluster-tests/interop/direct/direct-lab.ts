/** A lab with nginx members and `forward: direct` listeners, and the steps that its tests share. */
import { whyNoHosts } from '../../../vip/testing/hosts.ts'
import type { LabNode } from '../../lab/cluster.ts'
import { createLab, type Lab, type LabHost } from '../../lab/lab.ts'
import type { LabKind } from '../../lab/plan.ts'
import { waitFor } from '../../lab/wait.ts'
import { Agent } from './agent.ts'
import { addLoopbackVips, memberPorts, startMember } from './members.ts'

export const allMembers = ['backend1', 'backend2', 'backend3'] as const
export const directPort = memberPorts.direct

/** Why this machine cannot run the lab; empty if it can. `programs`: what a test needs besides. */
export function whyNoDirectLab(...programs: readonly string[]): Promise<string> {
  return whyNoHosts('nft', 'ss', 'nginx', 'curl', 'clang', ...programs)
}

type Part = Record<string, unknown>

export interface DirectOptions {
  /** Default: all. */
  readonly members?: readonly string[]
  /** More fields of members, by name. */
  readonly memberFields?: Readonly<Record<string, Part>>
  /** More fields of every listener. */
  readonly listenerFields?: Part
}

export const healthCheck = { type: 'http', path: '/health', interval: '1s', timeout: '1s', rise: 1, fall: 10 }

/** A VIP of each family, each with a TCP and a UDP listener. */
export function directDocument(
  lab: Lab,
  { members = allMembers, memberFields = {}, listenerFields = {} }: DirectOptions = {},
): { haechi: 1; vips: Part[]; pools: Part[]; listeners: Part[] } {
  const families = [
    { name: 'four', address: lab.plan.vip, prefixLength: 24, field: 'address' },
    { name: 'six', address: lab.plan.vip6, prefixLength: 64, field: 'address6' },
  ] as const
  return {
    haechi: 1,
    vips: families.map(({ name, address, prefixLength }) => ({ name, address, prefixLength })),
    pools: families.map(({ name, field }) => ({
      name,
      members: members.map((member) => ({
        name: member,
        address: lab.host(member).plan[field],
        port: directPort,
        ...memberFields[member],
      })),
      healthCheck,
    })),
    listeners: families.flatMap(({ name }) =>
      ['tcp', 'udp'].map((protocol) => ({
        name: `${protocol}-${name}`,
        vip: name,
        port: directPort,
        protocol,
        pool: name,
        forward: 'direct',
        ...listenerFields,
      })),
    ),
  }
}

export class DirectLab {
  readonly lab: Lab
  readonly client: LabHost
  readonly agent: Agent

  private constructor(lab: Lab) {
    this.lab = lab
    this.client = lab.host(lab.plan.kind === 'routed' ? 'outside' : 'client')
    this.agent = new Agent(this.client)
  }

  /** Makes the hosts and starts the members, which serve a file of `fileBytes`. The caller starts the cluster. */
  static async create(name: string, fileBytes: number, kind: LabKind = 'pair'): Promise<DirectLab> {
    const lab = await createLab({ name, kind })
    await Promise.all(
      allMembers.map(async (member) => {
        await addLoopbackVips(lab.host(member), [lab.plan.vip, lab.plan.vip6])
        await startMember(lab, lab.host(member), fileBytes)
      }),
    )
    return new DirectLab(lab)
  }

  /** The holder, once the cluster is healthy. */
  async holder(): Promise<LabNode> {
    return this.lab.node((await this.lab.cluster.waitHealthy(60_000, true)).holder)
  }

  /** Applies a document through any running node. */
  async apply(document: unknown): Promise<void> {
    const node = this.lab.cluster.serving().find((each) => each.heartPid() !== undefined)!
    await this.lab.cluster.apply(document, node)
  }

  /** Waits until new connections reach exactly these members, or have exactly these other outcomes. */
  async waitForOutcomes(expected: readonly string[], host = this.lab.plan.vip): Promise<void> {
    await waitFor(
      `new connections to ${host} end at ${expected.join(', ')}`,
      async () => {
        const counts = await this.agent.call('sample', { host, port: directPort, count: 40 })
        return Object.keys(counts).sort().join() === expected.join() || JSON.stringify(counts)
      },
      { timeoutMs: 60_000, everyMs: 100 },
    )
  }

  /** Runs curl on the client. @throws Error when it fails. */
  async curl(host: string, port: number, path: string, ...options: string[]): Promise<string> {
    const url = `http://${host.includes(':') ? `[${host}]` : host}:${port}${path}`
    const { code, stdout, stderr } = await this.client.exec(
      ['curl', '-sSf', '--noproxy', '*', '--max-time', '50', ...options, url],
      { timeoutMs: 60_000 },
    )
    if (code !== 0) throw new Error(`${url}: ${stderr}`)
    return stdout
  }

  /** Downloads the members' file and returns its size. */
  async download(host: string, port: number): Promise<number> {
    return Number(await this.curl(host, port, '/file', '-o', '/dev/null', '-w', '%{size_download}'))
  }
}
