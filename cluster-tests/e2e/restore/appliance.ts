/** A real node or witness with the real agent. The machine is simulated: its settings are only stored. */
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { join } from 'node:path'
import { TestAgent } from '../../../appliance-image/agent/testing/agent.ts'
import { loadIdentity } from '../../../consensus/identity/identity.ts'
import { openLog } from '../../../consensus/storage/level.ts'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { askAgent } from '../../../node/operations/updates/agent.ts'
import { ClusterState } from '../../../node/state/machine/state.ts'
import { SnapshotReader, type Parts } from '../../../node/state/encoding/snapshot.ts'
import { scratchDirectory, type Owner } from '../../interop/programs.ts'
import { currentCheckout } from '../../release/checkout.ts'
import { Machine, until } from '../../release/machine.ts'

class Appliance extends Machine {
  readonly agent = new TestAgent()
  #poller: ChildProcess | undefined

  /** `macs` has the address of each interface by its name. */
  async install(owner: Owner, macs: Record<string, string>, existing?: Machine): Promise<void> {
    this.agent.trialMs = 600_000
    await this.agent.start()
    this.agentSocket = join(this.agent.data, 'machine.sock')
    const interfaces = Object.entries(macs).map(([name, mac]) => ({ name, mac, hasLink: true, addresses: [] }))
    const server = createServer((incoming, response) => {
      const { method, url: path, headers } = incoming
      if (path === '/interfaces') return void response.end(JSON.stringify(interfaces))
      const outgoing = request({ socketPath: this.agent.socket, method, path, headers, agent: false }, (reply) =>
        reply.pipe(response.writeHead(reply.statusCode!, reply.headers)),
      )
      incoming.pipe(outgoing.on('error', () => response.destroy()))
    })
    await once(server.listen(this.agentSocket), 'listening')
    owner.teardown(async () => {
      await this.kill()
      server.close().closeAllConnections()
      await this.agent.remove()
    })
    await this.create(currentCheckout, existing)
  }

  override launch(): void {
    super.launch(currentCheckout)
    if (this.role === 'node') return
    const main = join(import.meta.dirname, '../../../appliance-image/witness/main.ts')
    const env = { ...process.env, HAECHI_AGENT: this.agentSocket }
    this.#poller = spawn(process.execPath, [main, '--dir', this.directory], { env, stdio: 'ignore' })
  }

  override kill(): Promise<void> {
    this.#poller?.kill('SIGKILL')
    return super.kill()
  }

  /** A request as from the menu on the machine's screen. */
  atMenu<T>(method: string, path: string, body?: object): Promise<T> {
    return askAgent(method, path, { body }, this.agent.consoleSocket)
  }

  /** The replicated state of a stopped member whose log is not compacted. */
  async readParts(): Promise<Parts> {
    const { clusterId } = loadIdentity(this.directory)
    const log = await openLog(join(this.directory, 'log'), { clusterId, nodeId: this.id })
    const state = ClusterState.empty()
    for (const entry of await log.read(1, log.lastIndex, Infinity).finally(() => log.close())) state.apply(entry)
    const reader = new SnapshotReader()
    for (const chunk of state.snapshot()) reader.add(chunk)
    return reader.finish()
  }
}

export type Appliances = readonly [Appliance, Appliance, Appliance]

export async function untilVoters(node: Machine, count: number): Promise<void> {
  await until(`${count} voters on ${node.id}`, async () => {
    const { quorum, nodes } = await node.call<ClusterOverview>('GET', '/status')
    return quorum && nodes.filter(({ voter, reachable }) => voter && reachable).length === count
  })
}

/** Two nodes and a witness. `cardCounts` has the number of interfaces of each, and `vendor` begins their MAC addresses. */
export async function installCluster(owner: Owner, vendor: string, cardCounts: readonly number[]): Promise<Appliances> {
  const parent = scratchDirectory(owner)
  const machines = [
    new Appliance(parent, 'n1', 'node'),
    new Appliance(parent, 'n2', 'node'),
    new Appliance(parent, 'w', 'witness'),
  ] as const
  for (const [at, machine] of machines.entries()) {
    const macs = Array.from({ length: cardCounts[at]! }, (_, card) => [
      `card${card + 1}`,
      `${vendor}:00:0${at}:0${card + 1}`,
    ])
    await machine.install(owner, Object.fromEntries(macs), at === 0 ? undefined : machines[0])
    await untilVoters(machines[0], at + 1)
  }
  return machines
}
