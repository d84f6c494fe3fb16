/**
 * Test hosts: the network namespaces `a` and `b` (which may hold VIPs) and `client`, on one bridge. Each has `eth0`
 * with 10.77.0.x/24 and fd77::x/64. Needs root. Names are unique, so that concurrent runs do not collide.
 */
import { execFile, spawn, type ChildProcessByStdio } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { addNamespace, inside, removeNamespace, systemEnvironment as env } from '../../testing/namespaces.ts'
import { untilWith } from '../../testing/until.ts'
import type { DrainPlan, VipSpec, VipStatus } from '../kernel/types.ts'
import { whyNoPrograms } from './prerequisites.ts'

const holderScript = fileURLToPath(new URL('./holder.ts', import.meta.url))

export type HostName = 'a' | 'b' | 'client'
const number: Readonly<Record<HostName, number>> = { a: 1, b: 2, client: 3 }

/** Runs a program and resolves with its exit code and output. */
export function run(argv: readonly string[], input = ''): Promise<{ readonly code: number; readonly output: string }> {
  return new Promise((resolve) => {
    const [file, ...args] = argv
    const child = execFile(file!, args, { env, timeout: 30_000 }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : typeof error.code === 'number' ? error.code : 1, output: stdout + stderr })
    })
    child.stdin?.on('error', () => undefined)
    child.stdin?.end(input)
  })
}

async function must(argv: readonly string[], input = ''): Promise<string> {
  const { code, output } = await run(argv, input)
  if (code !== 0) throw new Error(`${argv.join(' ')}: ${output}`)
  return output
}

/** Polls a function every 10 ms, and resolves with its first result that is not false or undefined. */
export const until = untilWith({ everyMs: 10, acceptsEmpty: true })

/** Why hosts cannot be created here, or empty. `programs`: what the tests need besides `ip` and `ping`. */
export async function whyNoHosts(...programs: readonly string[]): Promise<string> {
  if (process.getuid?.() !== 0) return 'network namespaces need root'
  const missing = whyNoPrograms('ip', 'ping', ...programs)
  if (missing !== '') return missing
  const probe = `hvip${process.pid}probe`
  try {
    await addNamespace(probe)
  } catch (error) {
    return `no network namespaces here: ${(error as Error).message.trim()}`
  }
  await removeNamespace(probe)
  return ''
}

let made = 0

export class Hosts {
  readonly #prefix = `hvip${process.pid}n${made++}`
  readonly #children = new Set<Holder>()
  readonly #watches = new Set<{ kill(): boolean }>()

  static async make(): Promise<Hosts> {
    const hosts = new Hosts()
    const names = Object.keys(number) as HostName[]
    const bridge = `${hosts.#prefix}-bridge`
    await addNamespace(bridge)
    await must(['ip', '-n', bridge, '-batch', '-'], 'link add br0 type bridge\nlink set br0 up\n')
    for (const name of names) {
      const namespace = hosts.namespace(name)
      await addNamespace(namespace)
      await must(
        ['ip', '-n', bridge, '-batch', '-'],
        [
          `link add name ${name} type veth peer name eth0 netns ${namespace}`,
          `link set dev ${name} master br0`,
          `link set dev ${name} up`,
          '',
        ].join('\n'),
      )
      await must(
        ['ip', '-n', namespace, '-batch', '-'],
        [
          'link set lo up',
          'link set eth0 up',
          `address add 10.77.0.${number[name]}/24 dev eth0`,
          `address add fd77::${number[name]}/64 dev eth0 nodad`,
          '',
        ].join('\n'),
      )
    }
    return hosts
  }

  namespace(host: HostName): string {
    return `${this.#prefix}-${host}`
  }

  async remove(): Promise<void> {
    // A failed test may have left processes running.
    for (const child of this.#watches) child.kill()
    await Promise.all([...this.#children].map((child) => child.kill()))
    for (const name of ['a', 'b', 'client', 'bridge']) await removeNamespace(`${this.#prefix}-${name}`)
  }

  in(host: HostName, ...argv: readonly string[]): Promise<{ readonly code: number; readonly output: string }> {
    return run(inside(this.namespace(host), argv))
  }

  /** Runs the source of an ES module inside a host. Resolves with its output. */
  async script(host: HostName, source: string): Promise<string> {
    const argv = [process.execPath, '--disable-warning=ExperimentalWarning', '--input-type=module', '-e', source]
    return must(inside(this.namespace(host), argv))
  }

  /** Starts a script from this folder in a host's network namespace. `remove` kills it. */
  start(host: HostName, file: string, ...args: readonly string[]): ChildProcessByStdio<Writable, Readable, null> {
    const script = fileURLToPath(new URL(file, import.meta.url))
    const argv = inside(this.namespace(host), [process.execPath, '--disable-warning=ExperimentalWarning', script])
    const child = spawn(argv[0]!, [...argv.slice(1), ...args], { env, stdio: ['pipe', 'pipe', 'inherit'] })
    this.#watches.add(child)
    return child
  }

  /** Packets that each rule of the fence on a host has dropped, in the order of `nft list`; empty without nft. */
  async dropped(host: HostName): Promise<number[]> {
    const { output } = await this.in(host, 'nft', 'list', 'ruleset')
    return [...output.matchAll(/counter packets (\d+)/g)].map((match) => Number(match[1]))
  }

  /** Connects a host to the bridge a second time. */
  async addInterface(host: HostName, name: string): Promise<void> {
    const peer = `peer name ${name} netns ${this.namespace(host)}`
    await must(
      ['ip', '-n', `${this.#prefix}-bridge`, '-batch', '-'],
      `link add name ${host}-${name} up master br0 type veth ${peer}\n`,
    )
    await must(['ip', '-n', this.namespace(host), 'link', 'set', name, 'up'])
  }

  /** Unplugs or reconnects a host's link. */
  async cable(host: HostName, plugged: boolean): Promise<void> {
    await must(['ip', '-n', `${this.#prefix}-bridge`, 'link', 'set', 'dev', host, plugged ? 'up' : 'down'])
  }

  /** The host on whose bridge port a MAC address was last seen; empty if it is unknown. */
  async portOf(mac: string): Promise<string> {
    const { output } = await run(['bridge', '-n', `${this.#prefix}-bridge`, 'fdb', 'show', 'br', 'br0'])
    return new RegExp(`^${mac} dev (\\S+)`, 'm').exec(output)?.[1] ?? ''
  }

  /** Starts counting the frames that a host sends from these MAC addresses. Needs nft. */
  async countFrames(host: HostName, macs: readonly string[]): Promise<() => Promise<number>> {
    const nft = inside(`${this.#prefix}-bridge`, ['nft'])
    const rules = `table netdev seen { chain from { type filter hook ingress device ${host} priority 0; ether saddr { ${macs.join()} } counter; }; }`
    await must([...nft, rules])
    return async () =>
      Number(/counter packets (\d+)/.exec(await must([...nft, 'list', 'table', 'netdev', 'seen']))?.[1])
  }

  async mac(host: HostName): Promise<string> {
    return (await this.in(host, 'cat', '/sys/class/net/eth0/address')).output.trim()
  }

  /** Whether the client's ping gets a reply. `fresh` flushes its neighbour entry first. */
  async answers(address: string, fresh = false): Promise<boolean> {
    if (fresh) await this.in('client', 'ip', 'neighbour', 'flush', 'to', address)
    return (await this.in('client', 'ping', '-n', '-c', '1', '-W', '0.2', address)).code === 0
  }

  /** Link-layer address that the client has for an address; empty when it has none. */
  async neighbour(address: string): Promise<string> {
    return /lladdr (\S+)/.exec((await this.in('client', 'ip', 'neighbour', 'show', 'to', address)).output)?.[1] ?? ''
  }

  /** Whether the address is on the host's interface. */
  async has(host: HostName, address: string): Promise<boolean> {
    return (await this.in(host, 'ip', 'address', 'show', 'dev', 'eth0')).output.includes(` ${address}/`)
  }

  /** Pings every 5 ms until stopped, and records the times of the replies on `performance.now()`. */
  watch(address: string): { readonly answers: readonly number[]; stop(): Promise<number[]> } {
    const answers: number[] = []
    const [file, ...args] = inside(this.namespace('client'), ['ping', '-n', '-i', '0.005', '-W', '0.2', address])
    const child = spawn(file!, args, { env, stdio: ['ignore', 'pipe', 'ignore'] })
    createInterface(child.stdout).on('line', (line) => {
      if (line.includes(' bytes from ')) answers.push(performance.now())
    })
    const closed = new Promise((resolve) => child.once('close', resolve))
    this.#watches.add(child)
    return {
      answers,
      stop: async () => {
        child.kill('SIGINT')
        await closed
        return answers
      },
    }
  }

  /** Starts a process with a VIP manager (`holder.ts`) in a host's network namespace. */
  async holder(host: HostName, options: HolderOptions): Promise<Holder> {
    const holder = new Holder(this.namespace(host), { members: [await this.mac('a'), await this.mac('b')], ...options })
    this.#children.add(holder)
    await holder.ready
    return holder
  }
}

export interface HolderOptions {
  readonly vips: readonly VipSpec[]
  /** Link-layer addresses of the cluster's nodes. Default: those of `a` and `b`. */
  readonly members?: readonly string[]
  readonly gateways?: readonly string[]
  readonly pauseToleranceMs?: number
  readonly asOnOldKernels?: boolean
  readonly asWithoutOwners?: boolean
  readonly asWithoutNftables?: boolean
}

/** Builds a kernel-mode VIP on `eth0` for tests. */
export function vip(address: string, name = address): VipSpec {
  return { name, address, prefixLength: address.includes(':') ? 128 : 32, interface: 'eth0', announcer: 'kernel' }
}

export interface HolderReport {
  readonly vips: readonly VipStatus[]
  /** The MAC addresses that it tells other nodes, in hexadecimal. */
  readonly macs: string
  readonly renewals: number
  /** The median duration of a `lease()` call, in microseconds. */
  readonly renewalUs: number
  /** Microseconds of CPU that the process has used since its start. */
  readonly cpuUs: number
  readonly log: readonly string[]
}

/** Controls a holder process (`holder.ts`) from a test. */
export class Holder {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>
  readonly #waiting: ((line: string) => void)[] = []
  #timer: NodeJS.Timeout | undefined
  readonly ready: Promise<void>
  /** Gets the manager's drain messages, in hexadecimal. */
  onGossip: ((data: string) => void) | undefined
  readonly #closed: Promise<unknown>

  constructor(namespace: string, options: HolderOptions) {
    const argv = inside(namespace, [
      process.execPath,
      '--disable-warning=ExperimentalWarning',
      holderScript,
      JSON.stringify(options),
    ])
    this.#child = spawn(argv[0]!, argv.slice(1), { env, stdio: ['pipe', 'pipe', 'inherit'] })
    this.#closed = new Promise((resolve) => this.#child.once('close', resolve))
    this.#child.stdin.on('error', () => undefined)
    createInterface(this.#child.stdout).on('line', (line) => {
      if (line.startsWith('gossip ')) this.onGossip?.(line.slice('gossip '.length))
      else this.#waiting.shift()?.(line)
    })
    this.ready = this.#ask('').then(() => undefined)
  }

  #ask(line: string): Promise<string> {
    if (line !== '') this.#child.stdin.write(`${line}\n`)
    return new Promise((resolve, reject) => {
      this.#waiting.push(resolve)
      void this.#closed.then(() => reject(new Error('the holder has ended')))
    })
  }

  /** Sends a lease that starts now, without waiting for a reply. */
  lease(term: number, leaseMs: number): void {
    const untilNs = process.hrtime.bigint() + BigInt(leaseMs) * 1_000_000n
    this.#child.stdin.write(`lease ${term} ${untilNs}\n`)
  }

  /** Sends a lease every 40 ms until `stopRenewing` is called. */
  renew(term: number, leaseMs: number = 200): void {
    this.stopRenewing()
    this.lease(term, leaseMs)
    this.#timer = setInterval(() => this.lease(term, leaseMs), 40)
  }

  stopRenewing(): void {
    clearInterval(this.#timer)
  }

  async report(): Promise<HolderReport> {
    return JSON.parse(await this.#ask('report')) as HolderReport
  }
  /** Resolves when the holder has begun to spend 300 ms in a timer. It then reads its input before it runs other timers. */
  async block(): Promise<void> {
    await this.#ask('block')
  }
  async configure(vips: readonly VipSpec[]): Promise<void> {
    await this.#ask(`configure ${JSON.stringify(vips)}`)
  }
  heldElsewhere(addresses: readonly string[]): void {
    this.#child.stdin.write(`held-elsewhere ${addresses.join(' ')}\n`)
  }
  gossip(from: string, data: string): void {
    this.#child.stdin.write(`gossip ${from} ${data}\n`)
  }
  /** As `prepareDrain`, but new connections are still admitted. */
  async prepareRelay(plan: DrainPlan): Promise<void> {
    await this.#ask(`relay ${JSON.stringify(plan)}`)
  }
  async prepareDrain(plan: DrainPlan): Promise<void> {
    await this.#ask(`drain ${JSON.stringify(plan)}`)
  }
  /** Resolves when the manager's `close()` has resolved. */
  async close(): Promise<void> {
    await this.#ask('close')
  }
  async stop(): Promise<void> {
    this.stopRenewing()
    await this.#ask('stop')
    await this.#closed
  }

  /** Waits for all VIPs to be in a state. */
  async reaches(state: VipStatus['state']): Promise<HolderReport> {
    return until(state, async () => {
      const report = await this.report()
      return report.vips.length > 0 && report.vips.every((one) => one.state === state) && report
    })
  }

  freeze(): void {
    this.#child.kill('SIGSTOP')
  }
  resume(): void {
    this.#child.kill('SIGCONT')
  }
  async kill(): Promise<void> {
    this.stopRenewing()
    this.#child.kill('SIGKILL')
    await this.#closed
  }
}
