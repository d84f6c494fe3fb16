/** The machines of the recovery drill: their power, their service manager and their saved disks. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabNode } from '../lab/cluster.ts'
import { fillDisk, freeDisk, limitDisks } from '../lab/hardware.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { defaultWorkers } from '../lab/node-defaults.ts'
import { isAlive, recordTree, signal } from '../lab/processes.ts'
import { waitFor } from '../lab/wait.ts'
import { checkOut, previousRelease, type Checkout } from '../release/checkout.ts'
import { documentWith, firstChange } from './changes.ts'
import { copyDisk, emptyDisk } from './disks.ts'
import type { Draw } from './draw.ts'

export class Site {
  readonly lab: Lab
  readonly #baseline: Checkout | undefined
  /** The members that are restarted whenever they exit. */
  readonly #enabled = new Set<LabNode>()
  /** The members on whose disks another program takes all space that becomes free. */
  readonly #full = new Set<LabNode>()
  readonly #timer: NodeJS.Timeout
  #isClosed = false

  /** @param baseline the commit that the members run instead of the working tree */
  static async create(name: string, layout: Draw['layout'], baseline: string | undefined): Promise<Site> {
    const lab = await createLab({ name, kind: layout === 'pair' ? 'unwitnessed' : 'pair' })
    await limitDisks(lab)
    return new Site(lab, baseline)
  }

  private constructor(lab: Lab, baseline: string | undefined) {
    this.lab = lab
    this.#baseline = baseline === undefined ? undefined : this.#checkOut(baseline, 'baseline')
    for (const node of lab.nodes()) node.workers = defaultWorkers
    this.#timer = setInterval(() => {
      for (const node of this.#full) fillDisk(node)
      for (const node of this.#enabled) this.#start(node)
    }, 500)
  }

  /**
   * Starts a healthy cluster from saved disks, which the first call prepares. Returns the holder.
   * @param isUpgrading the last release made the disks, so `upgrade finish` is still to come
   */
  async boot(isUpgrading: boolean): Promise<LabNode> {
    const image = isUpgrading ? 'released' : 'current'
    const nodes = this.lab.nodes()
    if (!existsSync(this.#savedDisk(image, nodes[0]!)))
      await this.#prepare(image, isUpgrading ? this.#checkOut(previousRelease, 'release') : this.#baseline)
    for (const node of nodes) {
      node.checkout = this.#baseline
      this.revert(node, image)
      writeFileSync(this.lab.logFile(node.name), '')
    }
    await this.powerOn(nodes)
    return this.lab.node((await this.lab.waitHealthy(120_000)).holder)
  }

  async #prepare(image: string, checkout: Checkout | undefined): Promise<void> {
    const { lab } = this
    for (const node of lab.nodes()) {
      node.checkout = checkout
      emptyDisk(node.directory)
      await node.host.linkUp()
    }
    await lab.cluster.form(120_000)
    await lab.cluster.apply(documentWith(lab.plan, [firstChange]), lab.node('node1'), firstChange)
    const hasSnapshot = ({ directory }: LabNode): boolean => readdirSync(join(directory, 'log/snapshots')).length > 0
    // Older releases write none for so short a log.
    if (checkout === undefined)
      await waitFor('snapshots', () => lab.cluster.serving().every(hasSnapshot), { timeoutMs: 30_000 })
    await lab.waitHealthy(120_000)
    await this.powerOff(lab.nodes())
    for (const node of lab.nodes()) this.save(node, image)
  }

  /** Takes a snapshot of the disk as a hypervisor does: a running machine is paused meanwhile. */
  save(node: LabNode, image: string): void {
    const isRunning = node.heartPid() !== undefined
    if (isRunning) node.freezeTree()
    copyDisk(node.directory, this.#savedDisk(image, node))
    if (isRunning) node.thaw()
  }

  revert(node: LabNode, image: string): void {
    copyDisk(this.#savedDisk(image, node), node.directory)
  }

  keepFull(node: LabNode): void {
    fillDisk(node)
    this.#full.add(node)
  }

  freeDisks(): void {
    for (const node of this.#full) freeDisk(node)
    this.#full.clear()
  }

  async powerOn(nodes: readonly LabNode[]): Promise<void> {
    await Promise.all(nodes.map((node) => node.linkUp()))
    for (const node of nodes) {
      this.#enabled.add(node)
      this.#start(node)
    }
  }

  async powerOff(nodes: readonly LabNode[]): Promise<void> {
    for (const node of nodes) this.#enabled.delete(node)
    const processes = nodes.flatMap((node) => recordTree(node.heartPid() ?? -1))
    for (const { pid } of processes) signal(pid, 'SIGKILL')
    await Promise.all(nodes.map((node) => node.linkDown()))
    await waitFor('the end of the processes', () => !processes.some(isAlive), { timeoutMs: 30_000 })
    await Promise.all(nodes.map(({ host }) => host.reset()))
  }

  /** As `systemctl stop`: the machine stays on. */
  async stopService(node: LabNode): Promise<void> {
    this.#enabled.delete(node)
    await node.stop()
  }

  /** Stops restarting members. The caller removes the lab. */
  close(): void {
    this.#isClosed = true
    clearInterval(this.#timer)
  }

  #start(node: LabNode): void {
    if (!this.#isClosed) node.launch({ HAECHI_RESTARTS: '1' })
  }

  #savedDisk(image: string, node: LabNode): string {
    return join(this.lab.directory, 'images', image, node.name)
  }

  #checkOut(commit: string, folder: string): Checkout {
    const directory = join(this.lab.directory, folder)
    emptyDisk(directory)
    return checkOut(commit, directory)
  }
}
