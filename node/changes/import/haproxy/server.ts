/** The `server` and `server-template` lines of HAProxy. Pure. */
import { haproxyMessages } from '../../../../messages/en/haproxy.ts'
import type { Message } from '../../../../messages/message.ts'
import { isHostName, isServiceName, readHost } from '../../../config/values/host-name.ts'
import { addressOf, hostAndPort, type Part } from '../draft/draft.ts'
import { fixedSource } from '../draft/source-address.ts'
import { certificateOf } from './bind.ts'
import { TlsOptions } from './tls-options.ts'
import type { CheckVersion } from './check.ts'
import { resolvePath, wordsFrom, type Word } from './global.ts'
import { memberProtocolOf, protoOf, type Proto } from './http2.ts'
import { timeMs, wordSet, type Line } from './lines.ts'
import { bounded, boundedTime, noteHarmless, noteUnsupported, unsupported, type Context } from './model.ts'

export interface Server {
  readonly line: Line
  readonly name: string
  /** Without its name. */
  readonly member: Part
  /** The options without a value that are on, such as `check` and `ssl`. */
  readonly flags: ReadonlySet<string>
  /** Fields of the health check. */
  readonly probe: Part
  /** Fields of the pool's `tls`, if traffic or checks use TLS. */
  readonly tls: Part | undefined
  /** Other fields of the pool. */
  readonly pool: Part
  /** The `protocol` of the pool, if HTTP listeners use it. */
  readonly protocol: 'http2' | 'auto' | undefined
  /** Fields of `agentCheck`, which count only with the flag `agent-check`. */
  readonly agent: Part
  /** The server that it follows, as `BACKEND/SERVER`. */
  readonly track: string | undefined
  checkPort?: number
  checkSni?: string
  /** `check-proto` and `check-alpn`. */
  readonly checkVersion: CheckVersion
  /** Whether its own `source` option uses the client's address; undefined: it has none. */
  usesClientAddress?: boolean
  /** The fixed address of its own `source` option. */
  sourceAddress?: string | undefined
  /** Why the server must not get traffic: an option that controls this was not translated. */
  lost?: Message
}

const flagOptions = wordSet('check ssl check-ssl check-send-proxy backup agent-check non-stick')
export const harmlessFlags = wordSet('ssl-reuse no-ssl-reuse tfo no-tfo stick tls-tickets no-tls-tickets allow-0rtt')
export const harmlessValues =
  wordSet(`id guid cookie resolvers init-addr resolve-opts pool-max-conn pool-low-conn pool-purge-delay
  max-reuse tcp-ut npn`)
const tlsFacts = wordSet('ssl cert-cn ssl-cipher authority')
const lostFlags = wordSet('check-via-socks4')
const lostValues = wordSet(`resolve-net on-error minconn usesrc interface
  ws hash-key shard log-proto`)
/** Options that decide whether a server is trusted or up, or keep traffic away from it. */
const guards = wordSet('redir crl-file socks4 namespace')

/** Whether the two words after the address of `source` ask for the client's address. */
export function isClientSource(option: string | undefined, value: string | undefined): boolean {
  return option === 'usesrc' && (value === 'clientip' || value === 'client')
}

function placeOf(
  place: string,
  line: Line,
  { draft, globals }: Context,
): { address: string; port?: number } | undefined {
  const socket = /^(?:unix@)?(\/[^$]+)$/.exec(place)?.[1]
  if (socket !== undefined) return { address: `unix:${globals.bases.get('chroot')?.replace(/\/$/, '') ?? ''}${socket}` }
  const path = /(?<=:\d{1,5})\/[\w/.-]*$/.exec(place)?.[0] ?? ''
  // HAProxy ignores a path after the port.
  if (path !== '') noteHarmless(draft, line, path)
  const text = place
    .slice(0, place.length - path.length)
    .replace(/^(ipv[46]|tcp[46]?)@/, '')
    .replace(/:$/, '')
  const { host, port = '0' } = hostAndPort(text.replace(/^([0-9a-f]*:[0-9a-f:]*):(?=\d+$)/i, '[$1]:'))
  const isLocal = ['', '*', '0.0.0.0'].includes(host)
  if (isLocal) draft.note('differs', line, haproxyMessages.memberIsLocal())
  const read = readHost(isLocal ? '127.0.0.1' : (addressOf(host) ?? host))
  if (read.ok && Number(port) <= 65535) {
    return { address: read.address, port: isServiceName(read.address) ? 0 : Number(port) }
  }
  draft.note('skipped', line, haproxyMessages.memberAddress({ place }))
  return undefined
}

/** @param defaults the options of the `default-server` lines before it */
export function readServer(line: Line, defaults: readonly Word[], context: Context): Server | undefined {
  const { draft, globals } = context
  const start = line.words[0] === 'server-template' ? 3 : 2
  const place = placeOf(line.words[start] ?? '?', line, context)
  if (place === undefined) return undefined
  if (place.port !== undefined && isHostName(place.address) && start === 2) {
    draft.note('differs', line, haproxyMessages.dnsMembers())
  }
  if (start === 3) {
    draft.note('differs', line, haproxyMessages.dnsTemplateMembers())
  }
  const flags = new Set<string>()
  const [member, probe, pool, tls]: [Part, Part, Part, Part] = [{ ...place }, {}, {}, { verify: true }]
  const more: Pick<Server, 'checkPort' | 'checkSni' | 'lost' | 'usesClientAddress' | 'sourceAddress'> = {}
  const agent: Part = {}
  const texts = new Map<string, string>()
  const checkVersion: CheckVersion = {}
  const tlsOptions = new TlsOptions()
  let sendsTlsFacts = false
  let proto: Proto | undefined
  const options = [...globals.serverOptions, ...defaults, ...wordsFrom(line, start + 1)]
  context.budget.steps -= options.length / 4
  if (context.budget.steps < 0) more.lost = haproxyMessages.tooManyRules()
  for (let i = 0; i < options.length && context.budget.steps >= 0; i++) {
    const { text: option, line: source } = options[i]!
    const value = (): string => options[++i]?.text ?? ''
    const invalid = (): undefined => void noteUnsupported(draft, source, `${option} ${options[i]?.text ?? ''}`)
    const number = (minimum: number, maximum: number): number | undefined => {
      const text = value()
      return /^\d+$/.test(text) ? bounded(Number(text), minimum, maximum, draft, source) : invalid()
    }
    const time = (minimumMs: number): string | undefined => {
      const ms = timeMs(value())
      return ms === undefined ? invalid() : boundedTime(ms, minimumMs, 3600_000, draft, source)
    }
    switch (option) {
      case 'weight':
        member['weight'] = number(0, 256)
        break
      case 'disabled':
        member['state'] = 'disabled'
        break
      case 'enabled':
        delete member['state']
        break
      case 'maxconn':
        member['maxConnections'] = number(0, 1_000_000) || undefined
        break
      case 'maxqueue':
        pool['maxQueue'] = number(0, 100_000) || undefined
        break
      case 'inter':
        probe['interval'] = time(10)
        break
      case 'downinter':
        probe['downInterval'] = time(10)
        break
      case 'fastinter':
        probe['fastInterval'] = time(10)
        break
      case 'rise':
      case 'fall':
        probe[option] = number(1, 100)
        break
      case 'port':
        Object.assign(more, { checkPort: number(1, 65535) })
        break
      case 'addr':
        probe['address'] = addressOf(value())
        if (probe['address'] === undefined) more.lost = unsupported(`${option} ${options[i]?.text}`)
        break
      case 'check-sni':
        more.checkSni = value()
        break
      case 'check-proto':
        checkVersion.proto = protoOf(value(), source, draft)
        break
      case 'check-alpn':
        checkVersion.alpn = value()
        break
      case 'source':
        more.sourceAddress = fixedSource([value()])
        if (options[i + 1]?.text === 'usesrc') more.sourceAddress = undefined
        more.usesClientAddress = isClientSource(options[i + 1]?.text, options[i + 2]?.text)
        if (more.usesClientAddress) i += 2
        else if (more.sourceAddress === undefined) invalid()
        break
      case 'slowstart':
        pool['slowStart'] = time(0)
        break
      case 'send-proxy':
        pool['sendProxyProtocol'] = 'v1'
        break
      case 'send-proxy-v2-ssl':
      case 'send-proxy-v2-ssl-cn':
      case 'send-proxy-v2':
        pool['sendProxyProtocol'] = 'v2'
        if (option !== 'send-proxy-v2') sendsTlsFacts = true
        break
      case 'proxy-v2-options':
        for (const name of value().split(',')) {
          if (tlsFacts.has(name)) sendsTlsFacts = true
          else noteUnsupported(draft, source, `${option} ${name}`)
        }
        break
      case 'no-send-proxy-v2-ssl':
      case 'no-send-proxy-v2-ssl-cn':
      case 'no-send-proxy':
      case 'no-send-proxy-v2':
        delete pool['sendProxyProtocol']
        break
      case 'on-marked-down':
        pool['closeOnDown'] = value() === 'shutdown-sessions' || invalid()
        break
      case 'on-marked-up':
        value()
        flags.add(option)
        break
      case 'agent-port':
        agent['port'] = number(1, 65535)
        break
      case 'agent-inter':
        agent['interval'] = time(10)
        break
      case 'agent-addr': {
        const text = value()
        const address = addressOf(text) ?? text
        agent['address'] = address === place.address ? undefined : address
        break
      }
      case 'agent-send':
        agent['send'] = value().replace(
          /[^ -[\]-~]/g,
          (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`,
        )
        break
      case 'track':
      case 'observe':
      case 'error-limit':
      case 'ca-file':
      case 'crt':
      case 'sni':
      case 'verifyhost':
      case 'alpn':
        texts.set(option, value())
        break
      case 'proto':
        proto = protoOf(value(), source, draft)
        break
      case 'verify':
        tls['verify'] = value() !== 'none'
        break
      case 'resolve-prefer':
        if (value() !== 'ipv4') invalid()
        break
      default:
        if (flagOptions.has(option)) flags.add(option)
        else if (flagOptions.has(option.replace(/^no-/, ''))) flags.delete(option.slice(3))
        else if (tlsOptions.take(option, value, source, draft)) break
        else if (harmlessFlags.has(option)) noteHarmless(draft, source, option)
        else if (harmlessValues.has(option)) value()
        else if (lostFlags.has(option)) noteUnsupported(draft, source, option)
        else if (lostValues.has(option)) noteUnsupported(draft, source, `${option} ${value()}`)
        else more.lost ??= unsupported(guards.has(option) ? `${option} ${value()}` : option)
    }
  }
  if (sendsTlsFacts && pool['sendProxyProtocol'] === 'v2') pool['sendProxyProtocol'] = 'v2-tls'
  // `addr` is also the default of `agent-addr`.
  if (!('address' in agent) && probe['address'] !== place.address) agent['address'] = probe['address']
  if (flags.has('backup')) member['backup'] = true
  if ((texts.get('observe') ?? 'none') !== 'none') {
    pool['passiveHealth'] = { failures: bounded(Number(texts.get('error-limit')) || 10, 1, 1000, draft, line) }
    draft.note('differs', line, haproxyMessages.observe())
  }
  const usesTls = flags.has('ssl') || flags.has('check-ssl') || texts.has('ca-file') || tls['verify'] === false
  const name = line.words[1] ?? ''
  return {
    line,
    name,
    member,
    flags,
    probe,
    pool,
    agent,
    track: texts.get('track'),
    // A check inherits `proto` on any port, but not `alpn`.
    checkVersion: { ...checkVersion, proto: checkVersion.proto ?? proto },
    protocol: memberProtocolOf(proto, (flags.has('ssl') && texts.get('alpn')?.split(',')) || []),
    tls: usesTls
      ? { ...tls, ...tlsOptions.fields('pool'), ...tlsNames(texts, tls, place.address, line, context) }
      : undefined,
    ...more,
  }
}

/** The authority, the client certificate, the server name and the protocols. */
function tlsNames(
  texts: ReadonlyMap<string, string>,
  { verify }: Part,
  address: string,
  line: Line,
  { draft, globals }: Context,
): Part {
  const [authority, certificate, sni, alpn] = ['ca-file', 'crt', 'sni', 'alpn'].map((option) => texts.get(option))
  const fixed = /^str\((.*)\)$/.exec(sni ?? '')?.[1]
  if (sni !== undefined && fixed === undefined) noteUnsupported(draft, line, sni)
  const name = fixed ?? texts.get('verifyhost')
  const hasAuthority = verify === true && authority !== undefined && authority !== '@system-ca'
  return {
    authority: hasAuthority ? draft.authority(resolvePath(authority, globals.bases.get('ca-base'))) : undefined,
    certificate: certificate && certificateOf(certificate, globals, draft),
    // A DNS name is the server name by default, so servers that each name themselves fit into one pool.
    serverName: name === address ? undefined : name,
    // HAProxy compares a name only if `sni` or `verifyhost` gives one.
    verifyName: hasAuthority && sni === undefined && name === undefined ? false : undefined,
    alpn: alpn?.split(','),
  }
}
