/**
 * Makes, checks and removes the network of a lab: one namespace per host, one for the bridge. The machine's own network
 * is not touched: bridge and cables live in those namespaces from their first moment on. Needs root.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { addNamespace, inside, namespaceExists, removeNamespace, systemEnvironment } from '../../testing/namespaces.ts'
import { networks, portOf, type Network } from './links.ts'
import {
  behindScript,
  bridgeScript,
  hostScript,
  linksOf,
  namespaceOf,
  namespaces,
  sysctls,
  type HostPlan,
  type LabPlan,
} from './plan.ts'

export interface CommandResult {
  /** Exit status; 128 and more: ended by a signal. */
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export interface CommandOptions {
  /** Text for standard input. */
  readonly input?: string
  readonly env?: NodeJS.ProcessEnv
  /** The command is killed after so long. Default 30 s. */
  readonly timeoutMs?: number
}

/** Output kept of one command; what comes after is dropped. */
const maxOutputBytes = 8 * 1024 * 1024

/** Runs a command to completion. Throws only if it cannot be started, not for a non-zero exit code. */
export function runCommand(argv: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
  const [file, ...args] = argv
  if (file === undefined) throw new Error('empty command')
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, {
      stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
      ...(options.env === undefined ? {} : { env: options.env }),
    })
    const out: Buffer[] = []
    const err: Buffer[] = []
    let size = 0
    const keep = (list: Buffer[]) => (chunk: Buffer) => {
      size += chunk.length
      if (size <= maxOutputBytes) list.push(chunk)
    }
    child.stdout?.on('data', keep(out))
    child.stderr?.on('data', keep(err))
    const timer = setTimeout(() => child.kill('SIGKILL'), options.timeoutMs ?? 30_000)
    child.on('error', (error) => {
      clearTimeout(timer)
      reject(error)
    })
    child.on('close', (code) => {
      clearTimeout(timer)
      resolve({
        code: code ?? 137,
        stdout: Buffer.concat(out).toString('utf8'),
        stderr: Buffer.concat(err).toString('utf8'),
      })
    })
    child.stdin?.on('error', () => {})
    child.stdin?.end(options.input)
  })
}

/** Runs a system program and returns its output. @throws Error that begins with `what` if the program fails */
export async function must(what: string, argv: readonly string[], input?: string): Promise<string> {
  const result = await runCommand(argv, { env: systemEnvironment, ...(input === undefined ? {} : { input }) })
  if (result.code !== 0)
    throw new Error(`${what}: ${argv.slice(0, 6).join(' ')}: ${(result.stderr || result.stdout).trim()}`)
  return result.stdout
}

/** Names of the plan's namespaces that exist. */
export function existingNamespaces(plan: LabPlan): string[] {
  return namespaces(plan).filter(namespaceExists)
}

/** Strict reverse-path filtering (RFC 3704) of forwarded packets. IPv6 has no sysctl for it. */
const antiSpoofing = `table inet gateway {
  chain prerouting {
    type filter hook prerouting priority 0;
    fib daddr type unicast fib saddr . iif oif missing counter drop
  }
}
`

/** Makes everything from nothing. On failure the half-made network stays for `removeNetwork`. */
export async function makeNetwork(plan: LabPlan): Promise<void> {
  for (const name of namespaces(plan)) await addNamespace(name)
  await must('bridge', ['ip', '-n', plan.bridge, '-batch', '-'], bridgeScript(plan))
  for (const host of plan.hosts) {
    const script = behindScript(plan, host)
    if (script !== '')
      await must(`cables of ${host.name}`, ['ip', '-n', namespaceOf(plan.name, host.name), '-batch', '-'], script)
  }
  for (const host of plan.hosts) {
    const namespace = namespaceOf(plan.name, host.name)
    const lines = sysctls(host).map(([path, value]) => `echo '${value}' > /proc/sys/net/${path}`)
    await must(`sysctls of ${host.name}`, inside(namespace, ['sh', '-e']), `${lines.join('\n')}\n`)
    await must(`addresses of ${host.name}`, ['ip', '-n', namespace, '-batch', '-'], hostScript(host))
    if (host.kind === 'gateway')
      await must(`filter of ${host.name}`, inside(namespace, ['nft', '-f', '-']), antiSpoofing)
  }
}

interface LinkInfo {
  readonly ifname?: string
  readonly address?: string
  readonly master?: string
  readonly flags?: readonly string[]
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[]
}

async function links(namespace: string): Promise<readonly LinkInfo[]> {
  const text = await must('links', ['ip', '-n', namespace, '-json', 'address', 'show'])
  return JSON.parse(text) as LinkInfo[]
}

/** Describes how the network differs from the plan; empty if it matches. */
export async function checkNetwork(plan: LabPlan): Promise<string[]> {
  const problems: string[] = []
  const existing = new Set(existingNamespaces(plan))
  for (const name of namespaces(plan)) if (!existing.has(name)) problems.push(`namespace ${name} is missing`)
  if (problems.length > 0) return problems
  const ports = new Map((await links(plan.bridge)).map((link) => [link.ifname, link]))
  if (ports.get('br0') === undefined) problems.push('bridge br0 is missing')
  for (const host of plan.hosts) {
    for (const { network } of host.behind === undefined ? linksOf(host) : []) {
      const name = portOf(host.name, network)
      const port = ports.get(name)
      if (port?.master !== networks[network].bridge) problems.push(`${name}: not plugged into the bridge`)
      else if (!port.flags?.includes('UP')) problems.push(`${name}: bridge port is down`)
    }
    problems.push(...checkHost(host, await links(namespaceOf(plan.name, host.name))))
  }
  return problems
}

function checkHost(host: HostPlan, found: readonly LinkInfo[]): string[] {
  return linksOf(host).flatMap((planned, i) => {
    const link = found.find((link) => link.ifname === `eth${i}`)
    if (link === undefined) return [`${host.name}: no eth${i}`]
    const problems: string[] = []
    if (link.address !== planned.mac) problems.push(`${host.name}: eth${i} has MAC ${link.address}, not ${planned.mac}`)
    if (!link.flags?.includes('UP')) problems.push(`${host.name}: eth${i} is down`)
    const addresses = new Set(link.addr_info?.map((info) => info.local))
    for (const address of [planned.address, planned.address6]) {
      if (!addresses.has(address)) problems.push(`${host.name}: address ${address} is missing`)
    }
    return problems
  })
}

/** Ends what still runs inside the namespaces, and removes them: cables and bridge go with them. */
export async function removeNetwork(plan: LabPlan): Promise<void> {
  for (const name of namespaces(plan)) await removeNamespace(name)
}

/** Cuts or restores the cables of a host at the bridge, or `only` one. The host sees its carrier go. */
export async function setCables(plan: LabPlan, host: HostPlan, up: boolean, only?: Network): Promise<void> {
  const wanted = only === undefined ? linksOf(host).map(({ network }) => network) : [only]
  const lines = wanted.map((network) => `link set ${portOf(host.name, network)} ${up ? 'up' : 'down'}\n`)
  await must(`cables of ${host.name}`, ['ip', '-n', plan.bridge, '-batch', '-'], lines.join(''))
}

/** Frames from one host to another that the bridge loses. */
export interface LinkLoss {
  readonly from: string
  readonly to: string
  /** 1: all of them (a cut wire in that direction); else each frame for itself with this probability. */
  readonly probability: number
}

/** Applies nftables rules to the frames that the bridges forward, until `healLosses` of the same table. */
export async function filterFrames(plan: LabPlan, table: string, rules: readonly string[]): Promise<void> {
  const script = [
    `table bridge ${table}`,
    `delete table bridge ${table}`,
    `table bridge ${table} {`,
    '  chain forward {',
    '    type filter hook forward priority 0; policy accept;',
    ...rules,
    '  }',
    '}',
    '',
  ].join('\n')
  await must(`losses of ${table}`, inside(plan.bridge, ['nft', '-f', '-']), script)
}

/** Loses frames between hosts, each direction for itself, until `healLosses` of the same table. Carriers stay up. */
export async function loseBetween(plan: LabPlan, table: string, losses: readonly LinkLoss[]): Promise<void> {
  const rules = losses.map(({ from, to, probability }) => {
    const chance = probability >= 1 ? '' : `numgen random mod 10000 < ${Math.round(probability * 10_000)} `
    return `iifname "${from}" oifname "${to}" ${chance}drop`
  })
  await filterFrames(plan, table, rules)
}

/** Undoes `loseBetween`; nothing happens when there was none. */
export async function healLosses(plan: LabPlan, table: string): Promise<void> {
  await must(
    `heal of ${table}`,
    inside(plan.bridge, ['nft', '-f', '-']),
    `table bridge ${table}\ndelete table bridge ${table}\n`,
  )
}

/** A file system of its own for `directory`, in memory, of `bytes` at most: it can be filled without harm to others. */
export async function mountLimited(directory: string, bytes: number): Promise<void> {
  await must(`file system at ${directory}`, [
    'mount',
    '-t',
    'tmpfs',
    '-o',
    `size=${bytes},mode=0700`,
    'haechi-lab',
    directory,
  ])
}

/** Unmounts everything at or below `directory`, which also frees the devices of `mount -o loop`. */
export async function unmountBelow(directory: string): Promise<void> {
  for (const line of readFileSync('/proc/self/mounts', 'utf8').split('\n').toReversed()) {
    const [device = '', escaped = ''] = line.split(' ')
    const mount = escaped.replaceAll(/\\(\d{3})/g, (_, octal: string) => String.fromCodePoint(parseInt(octal, 8)))
    if (mount !== directory && !mount.startsWith(`${directory}/`)) continue
    // A frozen file system would keep its device, and the processes that wait for it.
    if (device.startsWith('/dev/loop')) await runCommand(['fsfreeze', '--unfreeze', mount], { env: systemEnvironment })
    await must(`unmount of ${mount}`, ['umount', '-l', mount])
  }
}

/** Puts the kernel of a host into the state after a boot: no packet filter, no address but its own, no neighbours. */
export async function resetHost(plan: LabPlan, host: HostPlan): Promise<void> {
  const namespace = namespaceOf(plan.name, host.name)
  await must(`packet filter of ${host.name}`, inside(namespace, ['nft', 'flush', 'ruleset']))
  await must(`addresses of ${host.name}`, ['ip', '-n', namespace, 'address', 'flush', 'dev', 'eth0', 'scope', 'global'])
  await must(`neighbours of ${host.name}`, ['ip', '-n', namespace, 'neighbour', 'flush', 'dev', 'eth0'])
  await must(`addresses of ${host.name}`, ['ip', '-n', namespace, '-batch', '-'], hostScript(host))
}
