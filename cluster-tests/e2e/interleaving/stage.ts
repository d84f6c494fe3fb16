/** The cluster, its servers, and the `haechi` command, which runs in this process. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import type { ClusterOverview, ConfigView } from '../../../node/api/contract/types.ts'
import type { Terminal } from '../../../node/cli/core/terminal.ts'
import { runCli } from '../../../node/cli/program.ts'
import { untilWith } from '../../../testing/until.ts'
import { LoopbackCluster } from '../loopback-cluster.ts'
import { applications, front, ports } from './repository.ts'

/** `refused`: for hard effects. `failed`: for any other reason. */
export interface Result {
  readonly verdict: 'done' | 'refused' | 'failed'
  readonly output: string
}

const until = untilWith({ everyMs: 100 })

export const nodes = ['node1', 'node2']
export const acceptAll = ' --accept-effect all'

export class Stage {
  readonly cluster = new LoopbackCluster(front)
  /** The node that gets the commands. */
  node = nodes[0]!
  readonly #servers = new Map<string, Server>()

  static async start(t: ExecutionContext): Promise<Stage> {
    const stage = new Stage()
    t.teardown(async () => {
      for (const address of stage.#servers.keys()) stage.stopServer(address)
      await stage.cluster.destroy()
    })
    await stage.cluster.create()
    return stage
  }

  isUp(address: string, port: number = ports.server): boolean {
    return port === ports.server && this.#servers.has(address)
  }

  async startServer(address: string): Promise<void> {
    if (this.isUp(address)) return
    const application = Object.keys(applications).find((name) => applications[name]!.includes(address))
    const server = createServer((_request, response) => response.end(`${application} ${address}`))
    this.#servers.set(address, server)
    await once(server.listen(ports.server, address), 'listening')
  }

  stopServer(address: string): void {
    this.#servers.get(address)?.close().closeAllConnections()
    this.#servers.delete(address)
  }

  /** Returns `name`, which commands can use as a path. */
  write(name: string, content: string | Buffer): string {
    writeFileSync(join(this.cluster.directory, name), content)
    return name
  }

  /** Runs a command as a script does, without a terminal. */
  async haechi(line: string): Promise<Result> {
    const { directory } = this.cluster
    let output = ''
    const write = (text: string): void => void (output += text)
    const env = { HOME: directory, HAECHI_DIR: join(directory, this.node) }
    const terminal = { out: write, err: write, env, interactive: false, colour: false, cwd: directory }
    if ((await runCli(line.split(' '), terminal as unknown as Terminal)) === 0) return { verdict: 'done', output }
    return { verdict: output.includes('--accept-effect') ? 'refused' : 'failed', output }
  }

  /** For the set-up between two sequences. */
  async force(line: string): Promise<void> {
    let result = await this.haechi(line)
    if (result.verdict === 'refused') result = await this.haechi(line + acceptAll)
    if (result.verdict !== 'done') throw new Error(`haechi ${line}: ${result.output}`)
  }

  async config(node = this.node): Promise<ConfigView> {
    return (await this.cluster.api<ConfigView>(node, 'GET', '/config?consistency=linearizable')).body
  }

  /** Waits until both nodes run the latest revision, and their health checks have seen which servers are up. */
  async settle(): Promise<void> {
    await Promise.all(
      nodes.map(async (node) => {
        const { revision } = await this.config(node)
        await until(`${node} runs revision ${revision} and knows the health of all members`, async () => {
          const status = (await this.cluster.api<ClusterOverview>(node, 'GET', '/status')).body
          const applied = status.nodes.find(({ self }) => self)?.report?.revisionInForce ?? 0
          const isKnown = status.pools
            .flatMap(({ members }) => members)
            .every(({ address, port, health }) =>
              ['draining', 'disabled', this.isUp(address, port) ? 'up' : 'down'].includes(health),
            )
          return applied >= revision && isKnown
        })
      }),
    )
  }
}
