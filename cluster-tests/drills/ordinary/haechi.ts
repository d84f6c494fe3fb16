/** A Haechi cluster with its defaults, from this tree or a commit, set up with the operator's commands. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterOverview, ConfigView } from '../../../node/api/contract/types.ts'
import type { AlarmsView } from '../../../node/operations/alarms/schemas.ts'
import { judge } from '../../lab/cluster.ts'
import { setHardware } from '../../lab/hardware.ts'
import type { Lab } from '../../lab/lab.ts'
import { signalTree } from '../../lab/processes.ts'
import { waitFor } from '../../lab/wait.ts'
import { currentCheckout, type Checkout } from '../../release/checkout.ts'
import { monotonicMs } from '../measure/clock.ts'
import { writePeerFiles } from './peer.ts'
import { hasTls, serverAddresses, type Site } from './sites.ts'
import type { CriticalAlarm, System } from './system.ts'
import { Unit } from './unit.ts'

export class Haechi implements System {
  readonly lab: Lab
  readonly #units = new Map<string, Unit>()

  constructor(lab: Lab, checkout: Checkout) {
    this.lab = lab
    for (const node of lab.nodes()) {
      node.usesRunnerCache = checkout === currentCheckout
      this.#units.set(node.name, new Unit(lab, node, checkout))
    }
  }

  async start(sites: readonly Site[]): Promise<void> {
    const file = (name: string): string => join(this.lab.directory, name)
    await writePeerFiles(this.lab, sites)
    await this.lab.cluster.form(120_000)
    await this.command('certificate', 'put', 'sites', file('sites.pem'))
    await this.command('import', file('haproxy.cfg'), file('node1.conf'), '--output', file('imported.yaml'))
    await this.command('config', 'apply', '--file', file('imported.yaml'), '--yes', '--accept-effect', 'all')
    for (const site of sites.filter(({ origin }) => origin === 'published')) {
      const { host, serverPort } = site
      const tls = hasTls(site) ? ['--certificate', 'sites'] : ['--no-tls']
      const servers = serverAddresses.map((address) => `${address}:${serverPort}`)
      await this.command('site', 'publish', host, '--to', ...servers, ...tls, '--vip', 'front', '--no-test', '--yes')
      await this.command('site', 'sticky', host, 'on', '--yes')
    }
    const monitored = sites.find(({ innerPort }) => innerPort !== undefined)
    if (monitored !== undefined) await this.#addMonitor(monitored)
  }

  /** Replaces the configuration, as a pipeline does. */
  async apply(document: unknown): Promise<void> {
    const file = join(this.lab.directory, 'changed.json')
    writeFileSync(file, JSON.stringify(document))
    await this.command('config', 'apply', '--file', file, '--yes')
  }

  /** Runs `haechi` on node1. @throws Error with the output if the command fails */
  async command(...args: string[]): Promise<void> {
    const node = this.lab.node('node1')
    const { code, stdout, stderr } = await node.host.exec(node.command('--dir', node.directory, ...args), {
      timeoutMs: 240_000,
    })
    if (code !== 0) throw new Error(`haechi ${args.join(' ')}: ${`${stdout}${stderr}`.trim()}`)
  }

  async waitWhole(timeoutMs: number): Promise<string> {
    const check = async (): Promise<{ holder: string } | string> => {
      const views = await Promise.all(this.lab.cluster.serving().map((node) => node.get<ClusterOverview>('/status')))
      const members = views.flatMap(({ pools }) => pools.flatMap((pool) => pool.members))
      if (members.some(({ health }) => health !== 'up')) return 'a member is out of service'
      const redundancy = views.map(({ state }) => state?.redundancy).find((one) => one?.state !== 'redundant')
      // The log grows by itself, so no applied index is demanded.
      return redundancy === undefined ? judge(views, this.#units.size, 0) : JSON.stringify(redundancy)
    }
    return (await waitFor('a whole cluster', check, { timeoutMs, everyMs: 500 })).holder
  }

  signal(machine: string, name: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    const pid = this.lab.node(machine).heartPid()
    if (pid !== undefined) signalTree(pid, name)
  }

  launch(machine: string): void {
    this.lab.node(machine).launch()
  }

  restart(machine: string): Promise<void> {
    return this.#units.get(machine)!.restart()
  }

  delaySyncs(writeDelayMs: number): void {
    for (const node of this.lab.nodes()) setHardware(this.lab, node, { writeDelayMs })
  }

  async criticalAlarms(): Promise<CriticalAlarm[]> {
    const views = await Promise.all(this.lab.cluster.serving().map((node) => node.get<AlarmsView>('/alarms')))
    const offsetMs = monotonicMs() - Date.now()
    return views
      .flatMap(({ present, recent }) => [...present, ...recent])
      .filter(({ severity }) => severity === 'critical')
      .map(({ condition, object, sinceEpochMs }) => ({
        key: `${condition}/${object}`,
        sinceMs: sinceEpochMs + offsetMs,
      }))
  }

  /** The standby runs it, at the shortest interval. Two failed runs raise a critical alarm. */
  async #addMonitor({ name, host, port }: Site): Promise<void> {
    const { document } = await this.lab.node('node1').get<ConfigView>('/config')
    const listener = document.listeners.find((one) => one.port === port)?.name
    await this.apply({
      ...document,
      monitors: [{ name, url: `http://${host}:${port}/page`, listener, interval: '10s' }],
    })
    await this.waitWhole(120_000)
    await this.command('monitor', 'run', name)
  }
}
