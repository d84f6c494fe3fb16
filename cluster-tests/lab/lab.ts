/**
 * A lab: network namespaces on bridges, and their processes. `createLab` creates or reopens it. All its state is in one
 * directory, so that a later process can reuse or remove it, even after a crash.
 */
import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process'
import { existsSync, mkdirSync, openSync, closeSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { noteInLedger } from '../../testing/ledger.ts'
import { Cluster, type ClusterOptions, type LabNode } from './cluster.ts'
import { inside } from '../../testing/namespaces.ts'
import {
  checkNetwork,
  existingNamespaces,
  healLosses,
  loseBetween,
  makeNetwork,
  removeNetwork,
  resetHost,
  runCommand,
  setCables,
  unmountBelow,
  type CommandOptions,
  type CommandResult,
  type LinkLoss,
} from './network.ts'
import { labPaths, portOf, type LabPath } from './links.ts'
import { labPlan, namespaceOf, ports, type HostPlan, type LabKind, type LabPlan } from './plan.ts'
import { isAlive, ProcessRegistry, recordTree, signal, type ProcessRecord } from './processes.ts'
import { waitFor, waitForStart } from './wait.ts'

export interface LabOptions {
  /** 1 to 24 characters of `[a-z0-9-]`; labs of different names live side by side. Default `lab`. */
  readonly name?: string
  /** Which hosts there are. Default: as the lab of that name was made, else `pair`. */
  readonly kind?: LabKind
  /** Progress in words. Default: nothing. */
  readonly log?: (line: string) => void
}

export interface SpawnOptions {
  readonly env?: NodeJS.ProcessEnv
  readonly stdio?: StdioOptions
  /** Runs it in the caller's session and process group. Default: in its own. */
  readonly sharesSession?: boolean
  /** Lets the process outlive this one, under that name in the lab's records, with its output in `logs/NAME.log`. */
  readonly daemon?: string
}

/** The repository, from which the product and the lab's own programs are run. */
export const repository = fileURLToPath(new URL('../../', import.meta.url))

/** One host: commands run in its network namespace (and see its own /sys). */
export class LabHost {
  readonly plan: HostPlan
  readonly namespace: string
  readonly #lab: Lab
  #flapping: AbortController | undefined
  #flaps: Promise<void> = Promise.resolve()

  constructor(lab: Lab, plan: HostPlan) {
    this.#lab = lab
    this.plan = plan
    this.namespace = namespaceOf(lab.plan.name, plan.name)
  }

  get name(): string {
    return this.plan.name
  }
  get address(): string {
    return this.plan.address
  }
  get mac(): string {
    return this.plan.mac
  }

  /** Starts a program and records it, so that `destroy` always ends it. */
  spawn(argv: readonly string[], options: SpawnOptions = {}): ChildProcess {
    const [file, ...args] = inside(this.namespace, argv)
    let log: number | undefined
    let stdio: StdioOptions = options.stdio ?? 'pipe'
    if (options.daemon !== undefined) {
      log = openSync(this.#lab.logFile(options.daemon), 'a', 0o600)
      stdio = ['ignore', log, log]
    }
    try {
      const child = spawn(file!, args, {
        cwd: repository,
        detached: options.sharesSession !== true,
        stdio,
        env: options.env ?? process.env,
      })
      const { pid } = child
      if (pid !== undefined) {
        const name = options.daemon ?? `${this.name}.${pid}`
        this.#lab.processes.add(name, pid)
        if (options.daemon === undefined) child.once('exit', () => this.#lab.processes.remove(name))
        else child.unref()
      }
      return child
    } finally {
      if (log !== undefined) closeSync(log)
    }
  }

  /** Runs a command to completion. A non-zero exit code is returned, not thrown. */
  exec(argv: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    return runCommand(inside(this.namespace, argv), options)
  }

  /** Unplugs the host at the bridge. `path`: from that network only. */
  linkDown(path?: LabPath): Promise<void> {
    return setCables(this.#lab.plan, this.plan, false, path)
  }
  /** Reconnects the host, and stops any flapping. */
  async linkUp(): Promise<void> {
    this.#flapping?.abort()
    await this.#flaps
    this.#flapping = undefined
    await setCables(this.#lab.plan, this.plan, true)
  }
  /**
   * Unplugs the host and plugs it in again, over and over until `linkUp`. `nextMs`: how long each state lasts. Begins
   * unplugged.
   */
  async flap(nextMs: () => number, path?: LabPath): Promise<void> {
    await this.linkUp()
    const flapping = (this.#flapping = new AbortController())
    await this.linkDown(path)
    this.#flaps = this.#flap(nextMs, flapping.signal, path).catch((error: Error) =>
      this.#lab.log(`cable of ${this.name}: ${error.message}`),
    )
  }
  async #flap(nextMs: () => number, signal: AbortSignal, path?: LabPath): Promise<void> {
    for (let up = true; !signal.aborted; up = !up) {
      await delay(nextMs(), undefined, { signal }).catch(() => undefined)
      if (!signal.aborted) await setCables(this.#lab.plan, this.plan, up, path)
    }
  }
  /** Silently drops frames between this host and the named ones until `heal`. Carriers stay up. */
  cutFrom(others: readonly string[], path?: LabPath): Promise<void> {
    return this.lose(others, { out: 1, in: 1 }, path)
  }
  /**
   * Loses frames to (`out`) and from (`in`) the others named, each with that probability, until `heal`; replaces an
   * earlier loss. `path`: on that network only.
   */
  lose(
    others: readonly string[],
    chance: { readonly out: number; readonly in: number },
    path?: LabPath,
  ): Promise<void> {
    const losses = labPaths
      .filter((each) => path === undefined || path === each)
      .flatMap((path) =>
        others.flatMap((other): LinkLoss[] => [
          { from: portOf(this.name, path), to: portOf(other, path), probability: chance.out },
          { from: portOf(other, path), to: portOf(this.name, path), probability: chance.in },
        ]),
      )
    return loseBetween(
      this.#lab.plan,
      `cut_${this.name}`,
      losses.filter(({ probability }) => probability > 0),
    )
  }
  heal(): Promise<void> {
    return healLosses(this.#lab.plan, `cut_${this.name}`)
  }
  /** What a boot does to the kernel's network state: packet filter, foreign addresses and neighbours are gone. */
  reset(): Promise<void> {
    return resetHost(this.#lab.plan, this.plan)
  }
}

export class Lab {
  readonly plan: LabPlan
  /** State, data and logs: /run/haechi-lab-NAME, or in the temporary directory where there is no /run. */
  readonly directory: string
  readonly processes: ProcessRegistry
  readonly log: (line: string) => void
  readonly #hosts: ReadonlyMap<string, LabHost>
  readonly #cluster: Cluster

  constructor(plan: LabPlan, log: (line: string) => void) {
    this.plan = plan
    this.log = log
    this.directory = labDirectory(plan)
    this.processes = new ProcessRegistry(join(this.directory, 'processes'))
    this.#hosts = new Map(plan.hosts.map((host) => [host.name, new LabHost(this, host)]))
    this.#cluster = new Cluster(this)
  }

  /** @throws Error naming the hosts there are. */
  host(name: string): LabHost {
    const host = this.#hosts.get(name)
    if (host === undefined) throw new Error(`no host ${name}; there are ${[...this.#hosts.keys()].join(', ')}`)
    return host
  }

  hosts(): LabHost[] {
    return [...this.#hosts.values()]
  }

  logFile(name: string): string {
    const directory = join(this.directory, 'logs')
    mkdirSync(directory, { recursive: true, mode: 0o700 })
    return join(directory, `${name}.log`)
  }

  /** node1, node2 or witness. @throws Error for another host. */
  node(name: string): LabNode {
    return this.#cluster.node(name)
  }

  nodes(): readonly LabNode[] {
    return this.#cluster.nodes()
  }

  /** Starts backends and cluster with the product's own commands, and waits until it serves. Idempotent. */
  async startCluster(options: ClusterOptions = {}): Promise<void> {
    await this.startBackends()
    await this.#cluster.start(options)
  }

  /** Healthy: all members up, one holder, applied equal. @throws Error saying what is missing when the time is over. */
  waitHealthy(timeoutMs?: number): ReturnType<Cluster['waitHealthy']> {
    return this.#cluster.waitHealthy(timeoutMs)
  }

  get cluster(): Cluster {
    return this.#cluster
  }

  /** Starts the backends that do not run and waits until each accepts connections. */
  async startBackends(): Promise<void> {
    const program = fileURLToPath(new URL('backend.ts', import.meta.url))
    for (const host of this.hosts()) {
      if (host.plan.kind !== 'backend') continue
      if (this.processes.get(host.name) === undefined) {
        host.spawn([process.execPath, program, '--name', host.name, '--listen', `${host.address}:${ports.backend}`], {
          daemon: host.name,
        })
      }
    }
    for (const host of this.hosts()) {
      if (host.plan.kind !== 'backend') continue
      await waitForStart(
        `${host.name} listening`,
        {
          hasEnded: () => this.processes.get(host.name) === undefined,
          log: () => readFileSync(this.logFile(host.name), 'utf8'),
        },
        async () => {
          const listening = await host.exec(['ss', '-Hltn', `sport = :${ports.backend}`])
          return listening.stdout.includes(`:${ports.backend}`) ? true : 'not yet'
        },
        { timeoutMs: 15_000, everyMs: 100 },
      )
    }
  }

  /**
   * Loses frames between hosts until `heal` of the same name (letters and underscores); replaces what it lost before.
   */
  lose(name: string, losses: readonly LinkLoss[]): Promise<void> {
    return loseBetween(this.plan, name, losses)
  }
  heal(name: string): Promise<void> {
    return healLosses(this.plan, name)
  }

  /** What is wrong with the network, in words; empty: nothing. */
  check(): Promise<string[]> {
    return checkNetwork(this.plan)
  }

  /** Ends all processes, removes all namespaces, data and logs. Works on half-made labs, and when nothing is there. */
  async destroy(): Promise<void> {
    await endProcesses(this.processes)
    // A lab of that name may have been made with the hosts of another kind.
    for (const kind of ['routed', 'datacenter'] as const) await removeNetwork(labPlan(this.plan.name, kind)!)
    await unmountBelow(this.directory)
    rmSync(this.directory, { recursive: true, force: true })
  }

  /** True when nothing of the lab is left: no namespace and no directory. */
  isGone(): boolean {
    return existingNamespaces(this.plan).length === 0 && !existsSync(this.directory)
  }
}

function labDirectory(plan: LabPlan): string {
  return join(existsSync('/run') ? '/run' : tmpdir(), `haechi-lab-${plan.name}`)
}

/** Kills process groups and trees, and waits until they are gone: a namespace lives as long as its last process. */
async function endProcesses(processes: ProcessRegistry): Promise<void> {
  const records: ProcessRecord[] = processes.living().flatMap(({ pid }) => recordTree(pid))
  for (const record of records) {
    signal(-record.pid, 'SIGKILL')
    signal(record.pid, 'SIGKILL')
  }
  await waitFor('end of all processes', () => (records.some(isAlive) ? 'some still run' : true), {
    timeoutMs: 10_000,
    everyMs: 10,
  })
}

/** Opens a lab by name without creating anything, to inspect or destroy it. @throws Error for an invalid name */
export function openLab(options: LabOptions = {}): Lab {
  const name = options.name ?? 'lab'
  const plan = labPlan(name, options.kind ?? kindOf(name))
  if (plan === undefined) throw new Error('a lab name has 1 to 24 characters of a-z, 0-9 and hyphen')
  return new Lab(plan, options.log ?? (() => {}))
}

/** The kind of the named lab; `pair` if it does not exist. */
function kindOf(name: string): LabKind {
  const plan = labPlan(name)
  const file = plan && join(labDirectory(plan), 'lab.json')
  if (file === undefined || !existsSync(file)) return 'pair'
  return (JSON.parse(readFileSync(file, 'utf8')) as { kind?: LabKind }).kind ?? 'pair'
}

/** True when a lab of that name has been made and not been destroyed. */
export function labExists(lab: Lab): boolean {
  return existsSync(join(lab.directory, 'lab.json'))
}

/**
 * Makes the hosts and their network, or keeps them when they are as they should be; anything else of that name is
 * removed first. Nothing is started on them yet.
 *
 * @throws Error without root, on a bad name, or with the kernel's words when something cannot be made (then everything
 *   half-made is removed again).
 */
export async function createLab(options: LabOptions = {}): Promise<Lab> {
  if (process.getuid?.() !== 0) throw new Error('a lab needs root: it makes network namespaces')
  const lab = openLab(options)
  if (labExists(lab)) {
    const problems = lab.plan.kind === kindOf(lab.plan.name) ? await lab.check() : ['it has other hosts']
    if (problems.length === 0) return lab
    lab.log(`lab ${lab.plan.name} is not whole (${problems[0]}), making it anew`)
  }
  await lab.destroy()
  noteInLedger('directory', lab.directory)
  try {
    mkdirSync(lab.directory, { recursive: true, mode: 0o700 })
    lab.log(`making ${lab.plan.hosts.length} hosts`)
    await makeNetwork(lab.plan)
    const problems = await lab.check()
    if (problems.length > 0) throw new Error(problems.join('; '))
    await ping(lab)
    writeFileSync(
      join(lab.directory, 'lab.json'),
      `${JSON.stringify({ name: lab.plan.name, kind: lab.plan.kind, bootId: bootId() })}\n`,
    )
  } catch (error) {
    await lab.destroy()
    throw error
  }
  return lab
}

/** Every host responds to node1, which proves that the bridges and gateways forward. */
async function ping(lab: Lab): Promise<void> {
  const node = lab.host('node1')
  await Promise.all(
    lab.hosts().map(async (host) => {
      if (host === node) return
      await waitFor(
        `${host.name} responding to node1`,
        async () => {
          const result = await node.exec(['ping', '-n', '-c', '1', '-W', '1', host.address])
          return result.code === 0 ? true : result.stdout.trim().split('\n').at(-1)
        },
        { timeoutMs: 5_000, allowsForLoad: true },
      )
    }),
  )
}

function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
}
