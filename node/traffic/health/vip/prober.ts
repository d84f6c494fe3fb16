/** One probe of a VIP on a member, sent the way the listener forwards client packets. See README.md. */
import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { polledInterfaces } from '../../../../libc/last-known.ts'
import { vipCheckMessages } from '../../../../messages/en/vipCheck.ts'
import type { Message } from '../../../../messages/message.ts'
import { interfaceIndex, PacketSocket } from '../../../../vip/kernel/syscalls.ts'
import { Capture } from './capture.ts'
import * as packets from './packets.ts'
import { etherType, ipProtocol, tcpFlag, type Endpoints, type Response } from './packets.ts'
import type { VipOutcome, VipProber, VipRequest } from './plan.ts'
import { reserveSilentPort, sendRouted } from './sockets.ts'
import { addressBytes, sourceFor, sourceOnLink, sourcesOf, type Source } from './sources.ts'

/** A member that routes packets must not pass a probe on to the holder, or another member would respond for it. */
const probeTtl = 1
/** Transmissions within the timeout. */
const attempts = 3
/** Time for an ICMP error or a response to a datagram after the echo reply from the VIP. */
const udpGraceMs = 100
const sourcesMaxAgeMs = 1000
/** Remembered MAC addresses. Beyond this, all are forgotten. */
const maxKnownMacs = 16_384

/** The way to one member. `send` takes a TCP, UDP or ICMP message for the VIP. */
interface Path {
  readonly source: Source
  readonly send: (protocol: number, message: Buffer) => void
}

/** A running exchange. Only the first call of `end` counts. */
interface Exchange<Result> {
  end(result: Result): void
  on(key: string, handler: (response: Response) => void): void
  after(delayMs: number, action: () => void): void
}

/** Opens its sockets with the first probe. */
export class PacketProber implements VipProber {
  readonly #capture = new Capture()
  /** By the address of the member. Without them, every probe would begin with a broadcast. */
  readonly #knownMacs = new Map<string, Buffer>()
  #sender: PacketSocket | undefined
  #probedVips: readonly string[] = []
  #allVips: readonly string[] = []
  #sources: readonly Source[] = []
  #sourcesExpireMs = 0
  #echoId = randomInt(0x10000)

  configure(probedVips: readonly string[], allVips: readonly string[]): void {
    this.#probedVips = probedVips
    this.#allVips = allVips
    this.#sourcesExpireMs = 0
    if (probedVips.length > 0) return
    this.#capture.close()
    this.#sender?.close()
    this.#sender = undefined
  }

  async probe(request: VipRequest, signal: AbortSignal): Promise<VipOutcome> {
    const sources = this.#refreshSources()
    const path = request.tunneled ? tunnelPath(sources, request) : await this.#linkPath(sources, request, signal)
    if (path === undefined) return 'unknown'
    return request.protocol === 'tcp' ? this.#probeTcp(path, request, signal) : this.#probeUdp(path, request, signal)
  }

  #refreshSources(): readonly Source[] {
    if (performance.now() < this.#sourcesExpireMs) return this.#sources
    this.#sources = sourcesOf(polledInterfaces(), this.#allVips)
    const own = this.#sources.map(({ address }) => address)
    this.#capture.listen(this.#probedVips, own)
    this.#sender ??= new PacketSocket()
    this.#sourcesExpireMs = performance.now() + sourcesMaxAgeMs
    return this.#sources
  }

  /**
   * Resolves the member's MAC address before every probe. The member thereby learns the node's and sends no ARP
   * request, which with the default `arp_announce` would carry the VIP and redirect the neighbours.
   */
  async #linkPath(sources: readonly Source[], request: VipRequest, signal: AbortSignal): Promise<Path | undefined> {
    const link = sourceOnLink(sources, request.member)
    if (link === undefined) return undefined
    const onDevice = sources.filter(({ device }) => device === link.device)
    const source = sourceFor(onDevice, request.vip, request.member)
    if (source === undefined) return undefined
    const index = interfaceIndex(link.device)
    const transmit = (frame: Buffer): void => {
      const code = this.#sender?.send(index, frame) ?? ''
      if (code !== '') throw new Error(`send on ${link.device}: ${code}`)
    }
    const toMember = endpoints(link, request.member)
    const mac = await this.#exchange<Buffer | undefined>(request, signal, undefined, (exchange) => {
      exchange.on(packets.neighbourKey(toMember.destination), (response) => {
        if (response.kind === 'neighbour') exchange.end(response.mac)
      })
      let knownMac = this.#knownMacs.get(request.member)
      return {
        transmit: () => {
          transmit(packets.neighbourRequest(toMember, link.mac, knownMac))
          // The address may have moved, so a retry is a broadcast.
          knownMac = undefined
        },
        onTimeout: () => undefined,
      }
    })
    if (mac === undefined) return undefined
    if (this.#knownMacs.size >= maxKnownMacs) this.#knownMacs.clear()
    this.#knownMacs.set(request.member, Buffer.from(mac))
    const toVip = endpoints(source, request.vip)
    const type = toVip.source.length === 4 ? etherType.ipv4 : etherType.ipv6
    const send: Path['send'] = (protocol, message) =>
      transmit(packets.ethernetFrame(mac, link.mac, type, packets.ipPacket(toVip, protocol, probeTtl, message)))
    return { source, send }
  }

  async #probeTcp({ source, send }: Path, request: VipRequest, signal: AbortSignal): Promise<VipOutcome> {
    const own = addressBytes(source.address)
    const reserved = reserveSilentPort(own)
    const sequence = randomInt(0xffff_ffff)
    const segment = (number: number, flags: number): void =>
      send(ipProtocol.tcp, packets.tcpSegment(reserved.port, request.port, number, flags))
    try {
      const outcome = await this.#exchange<VipOutcome>(request, signal, 'unknown', (exchange) => {
        exchange.on(packets.portKey(ipProtocol.tcp, own, reserved.port), (response) => {
          if (response.kind !== 'tcp') return exchange.end(faultOf(response.kind, request))
          if (response.acknowledged !== sequence + 1) return
          if ((response.flags & tcpFlag.rst) !== 0) exchange.end(faultOf('portClosed', request))
          else if ((response.flags & tcpFlag.syn) !== 0) exchange.end('passed')
        })
        return { transmit: () => segment(sequence, tcpFlag.syn), onTimeout: () => faultOf('notLocal', request) }
      })
      if (outcome === 'passed') segment(sequence + 1, tcpFlag.rst)
      return outcome
    } finally {
      reserved.close()
    }
  }

  /** A UDP server need not respond, so echo requests tell a silent server from a missing VIP. */
  async #probeUdp({ source, send }: Path, request: VipRequest, signal: AbortSignal): Promise<VipOutcome> {
    const [own, vip, member] = [addressBytes(source.address), addressBytes(request.vip), addressBytes(request.member)]
    const socket = createSocket(own.length === 4 ? 'udp4' : 'udp6')
    try {
      await once(socket.bind(0, source.address), 'listening')
      const { port } = socket.address()
      const [vipEcho, memberEcho] = [this.#nextEchoId(), this.#nextEchoId()]
      return await this.#exchange<VipOutcome>(request, signal, 'unknown', (exchange) => {
        let [vipResponds, memberResponds] = [false, false]
        socket.on('error', () => exchange.end('unknown'))
        socket.on('message', (_, { address, port: sourcePort }) => {
          if (sourcePort !== request.port || addressBytes(address).equals(vip)) return
          exchange.end(vipCheckMessages.wrongSource({ source: address, vip: request.vip }))
        })
        exchange.on(packets.portKey(ipProtocol.udp, own, port), ({ kind }) =>
          exchange.end(kind === 'udp' ? 'passed' : faultOf(kind, request)),
        )
        exchange.on(packets.echoKey(memberEcho), () => (memberResponds = true))
        exchange.on(packets.echoKey(vipEcho), () => {
          if (!vipResponds) exchange.after(udpGraceMs, () => exchange.end('passed'))
          vipResponds = true
        })
        return {
          transmit: () => {
            send(ipProtocol.udp, packets.udpDatagram(port, request.port, request.datagram))
            send(packets.icmpOf(vip), packets.echoRequest(vip, vipEcho))
            sendRouted(member, packets.icmpOf(member), packets.echoRequest(member, memberEcho))
          },
          // A member that ignores all echo requests gives no evidence against it.
          onTimeout: () => (memberResponds && !vipResponds ? faultOf('notLocal', request) : 'passed'),
        }
      })
    } finally {
      socket.close()
    }
  }

  #nextEchoId(): number {
    return (this.#echoId = (this.#echoId + 1) & 0xffff)
  }

  /** Transmits until `start`'s handlers end the exchange or the time is over. Rejects if a transmission fails. */
  async #exchange<Result>(
    { timeoutMs }: VipRequest,
    signal: AbortSignal,
    cancelled: Result,
    start: (exchange: Exchange<Result>) => { transmit(): void; onTimeout(): Result },
  ): Promise<Result> {
    if (signal.aborted) return cancelled
    const cleanUps: (() => void)[] = []
    try {
      return await new Promise<Result>((end, reject) => {
        const after: Exchange<Result>['after'] = (delayMs, action) => {
          const timer = setTimeout(() => {
            try {
              // After a stall of this process, a response that is already queued comes before the timeout.
              this.#capture.poll()
              action()
            } catch (error) {
              reject(error as Error)
            }
          }, delayMs)
          cleanUps.push(() => clearTimeout(timer))
        }
        const abort = (): void => end(cancelled)
        signal.addEventListener('abort', abort)
        cleanUps.push(() => signal.removeEventListener('abort', abort))
        const steps = start({ end, after, on: (key, handler) => cleanUps.push(this.#capture.subscribe(key, handler)) })
        steps.transmit()
        for (let attempt = 1; attempt < attempts; attempt++)
          after((timeoutMs * attempt) / attempts, () => steps.transmit())
        after(timeoutMs, () => end(steps.onTimeout()))
      })
    } finally {
      for (const cleanUp of cleanUps) cleanUp()
    }
  }
}

function endpoints(source: Source, destination: string): Endpoints {
  return { source: addressBytes(source.address), destination: addressBytes(destination) }
}

function tunnelPath(sources: readonly Source[], { vip, member }: VipRequest): Path | undefined {
  const source = sourceFor(sources, vip, member)
  if (source === undefined) return undefined
  const inner = vip.includes(':') ? ipProtocol.ipv6 : ipProtocol.ipv4
  const send: Path['send'] = (protocol, message) =>
    sendRouted(addressBytes(member), inner, packets.ipPacket(endpoints(source, vip), protocol, probeTtl, message))
  return { source, send }
}

function faultOf(kind: Response['kind'], { listener, vip, port, protocol, tunneled }: VipRequest): Message {
  const service = { vip, port, protocol: protocol.toUpperCase() }
  if (kind === 'portClosed') return vipCheckMessages.notListening(service)
  if (kind === 'prohibited') return vipCheckMessages.prohibited(service)
  return tunneled
    ? vipCheckMessages.missingBehindTunnel({ vip, listener })
    : vipCheckMessages.missing({ vip, listener })
}
