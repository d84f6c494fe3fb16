/** Keeps measuring whether this host reaches the gateways of its VIPs' networks, and how many probes are lost. */
import { libc } from '../../libc/libc.ts'
import { isNetworkLocked } from '../../libc/network-lock.ts'
import { parsedAddress, sharePrefix } from '../kernel/parsed-addresses.ts'
import { interfaceIndex, SyscallError } from '../kernel/syscalls.ts'
import { Probe } from './probe.ts'
import { Reachability, type Reach } from './reachability.ts'
import { RouteDump, type Route } from './routes.ts'
import { chooseTargets, isOffSubnet, type Target } from './targets.ts'

const readRoutesEveryMs: number = 5000
const dumpStepEveryMs: number = 10
/** Intervals vary by this share, so that no node keeps winning the replies of a gateway that limits them. */
const jitter: number = 0.3

export interface GatewayMeasurement extends Reach {
  /** Empty for a tracked address that is on no local network. */
  readonly interface: string
  readonly address: string
  readonly isTracked: boolean
  /** False for a gateway that only has routes to particular networks. */
  readonly isDefault?: boolean | undefined
  /** This host has no address in the gateway's subnet, except perhaps a VIP. */
  readonly isOffSubnet?: boolean
  /** Only a VIP is in the gateway's subnet. */
  readonly needsVip?: boolean | undefined
  /** The latest probes got no reply, although the state may still be `up`. */
  readonly isSilent?: boolean
}

type Vip = { readonly address: string; readonly interface: string; readonly prefixLength?: number }

interface Watched {
  target: Target
  readonly interface: string
  readonly probe: Probe
  readonly reachability: Reachability
  needsVip?: boolean
  timer?: NodeJS.Timeout
}

function interfaceName(index: number): string {
  const name = Buffer.alloc(16)
  libc.ifIndextoname(index, name)
  return name.toString('utf8', 0, name.indexOf(0))
}

export class GatewayMonitor {
  /** The routes as they were last read; undefined before that. */
  routes: readonly Route[] | undefined
  /** Called when the probed addresses may have changed, and when the state of one has. */
  onChange: ((measurements: readonly GatewayMeasurement[]) => void) | undefined
  readonly #log: (level: 'warn', text: string) => void
  readonly #watched = new Map<string, Watched>()
  #networks: readonly { readonly name: string; readonly isV6: boolean }[] = []
  #vips: ReadonlySet<string> = new Set()
  #subnets: readonly Vip[] = []
  #tracked: readonly string[] = []
  #dump: RouteDump | undefined
  #timer: NodeJS.Timeout | undefined
  #lastError: string = ''

  constructor(log: (level: 'warn', text: string) => void) {
    this.#log = log
  }

  /** The gateways come from the kernel's routes, and follow their changes. `tracked`: further addresses to probe. */
  configure(vips: readonly Vip[], tracked: readonly string[]): void {
    this.#networks = [false, true].flatMap((isV6) => {
      const names = new Set(vips.filter(({ address }) => address.includes(':') === isV6).map((vip) => vip.interface))
      return [...names].map((name) => ({ name, isV6 }))
    })
    this.#vips = new Set(vips.map(({ address }) => parsedAddress(address).canonical))
    this.#tracked = tracked
    this.#subnets = vips
    if (vips.length + tracked.length === 0) this.dispose()
    else this.#readRoutes()
  }

  /** Empty without CAP_NET_RAW. */
  measurements(): GatewayMeasurement[] {
    return [...this.#watched.values()].map(
      ({ target: { address, isTracked, isDefault }, interface: name, probe, needsVip, reachability }) => ({
        interface: name,
        address,
        isTracked,
        isDefault,
        isOffSubnet: probe.isOffSubnet,
        needsVip,
        isSilent: reachability.wantsBroadcast,
        ...reachability.reach,
      }),
    )
  }

  dispose(): void {
    clearTimeout(this.#timer)
    this.#endDump()
    this.#watch([])
  }

  #readRoutes(): void {
    const isLocked = isNetworkLocked()
    try {
      const routes = isLocked ? undefined : (this.#dump ??= new RouteDump()).step()
      if (routes !== undefined) {
        this.#endDump()
        this.routes = routes
        this.#follow(routes)
      }
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      this.#endDump()
      if (error.message !== this.#lastError) this.#log('warn', `gateways cannot be probed: ${error.message}`)
      this.#lastError = error.message
    }
    clearTimeout(this.#timer)
    const delayMs = isLocked || this.#dump !== undefined ? dumpStepEveryMs : readRoutesEveryMs
    this.#timer = setTimeout(() => this.#readRoutes(), delayMs).unref()
  }

  #endDump(): void {
    this.#dump?.close()
    this.#dump = undefined
  }

  #follow(routes: readonly Route[]): void {
    const networks = this.#networks.map(({ name, isV6 }) => ({ index: interfaceIndex(name), isV6 }))
    const failed = [...this.#watched.values()]
      .filter(({ target, reachability }) => !target.isTracked && reachability.reach.state === 'down')
      .map(({ target }) => target)
    this.#watch(chooseTargets(routes, networks, this.#tracked, failed))
  }

  #watch(targets: readonly Target[]): void {
    const wanted = new Map(targets.map((target) => [`${target.index} ${target.address} ${target.isTracked}`, target]))
    for (const [key, { probe, timer }] of this.#watched) {
      if (wanted.has(key)) continue
      clearTimeout(timer)
      probe.close()
      this.#watched.delete(key)
    }
    for (const [key, target] of wanted) {
      const watched = this.#watched.get(key) ?? {
        target,
        interface: interfaceName(target.index),
        probe: new Probe(target.address, target.index),
        reachability: new Reachability(),
      }
      this.#watched.set(key, watched)
      watched.target = target
      watched.probe.isOffSubnet = isOffSubnet(target, watched.probe.chooseSender(this.#vips), this.routes ?? [])
      const covers = ({ address, prefixLength = 128 }: Vip): boolean =>
        sharePrefix(address, target.address, prefixLength)
      watched.needsVip = watched.probe.isOffSubnet && this.#subnets.some(covers)
      if (watched.timer === undefined) this.#probe(watched)
    }
    this.onChange?.(this.measurements())
  }

  /** Replies wait in the kernel until the next probe is due, so a stall of this process is not counted as loss. */
  #probe(watched: Watched): void {
    const { probe, reachability } = watched
    const sentMs = performance.now()
    probe.send(reachability)
    const waitMs = reachability.intervalMs * (1 + jitter * (2 * Math.random() - 1))
    watched.timer = setTimeout(() => {
      const { state } = reachability.reach
      reachability.record(probe.receive(), sentMs, performance.now())
      this.#probe(watched)
      if (reachability.reach.state !== state) this.onChange?.(this.measurements())
    }, waitMs).unref()
  }
}
