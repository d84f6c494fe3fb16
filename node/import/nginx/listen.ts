/** Parses the `listen` lines of nginx. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { addressOf, duration, given, hostAndPort, type Draft, type Part } from '../draft/draft.ts'
import type { Directive } from './lines.ts'
import { countOf, timeOf } from './scope.ts'

export interface Listen {
  readonly address: string
  readonly port: number
  readonly portEnd: number | undefined
  readonly tls: boolean
  readonly http2: boolean
  readonly isDefault: boolean
  readonly proxyProtocol: boolean
  readonly udp: boolean
  /** `ipv6only=off`: an IPv6 wildcard that takes IPv4 too. */
  readonly dualStack: boolean
  /** From `so_keepalive`; undefined: the defaults. */
  readonly tcpKeepalive: Part | undefined
  readonly source: Directive
}

const needless =
  /^(reuseport|deferred|fastopen=.*|backlog=.*|rcvbuf=.*|sndbuf=.*|bind|ipv6only=on|accept_filter=.*|setfib=.*)$/
const known = new Set(['ssl', 'default_server', 'default', 'proxy_protocol', 'udp', 'http2', 'quic', 'ipv6only=off'])

const keepaliveOption = 'so_keepalive='
const maxListens = 100

/** The `listen` lines of one server. Those that cannot be used are reported. */
export function readListens(lines: readonly Directive[], draft: Draft): Listen[] {
  for (const line of lines.slice(maxListens)) draft.note('skipped', line, nginxMessages.tooLarge())
  return lines.slice(0, maxListens).flatMap((line) => readListen(line, draft) ?? [])
}

/** @returns undefined after a note */
function readListen(directive: Directive, draft: Draft): Listen | undefined {
  const [place = '', ...options] = directive.args
  const { host, port } = /^\d+(-\d+)?$/.test(place) ? { host: '', port: place } : hostAndPort(place)
  const address = host === '' || host === '*' ? '0.0.0.0' : addressOf(host)
  const [from, to] = (port ?? '80').split('-')
  const first = portOf(from)
  if (address === undefined || first === undefined || (to !== undefined && portOf(to) === undefined)) {
    draft.note('skipped', directive, importsMessages.listenerAddress({ place }))
    return undefined
  }
  for (const option of options) {
    if (known.has(option) || option.startsWith(keepaliveOption)) continue
    draft.note(needless.test(option) ? 'needless' : 'skipped', directive, nginxMessages.unsupportedOption({ option }))
  }
  return {
    address,
    port: first,
    portEnd: portOf(to),
    tls: options.includes('ssl'),
    http2: options.includes('http2'),
    isDefault: options.includes('default_server') || options.includes('default'),
    proxyProtocol: options.includes('proxy_protocol'),
    udp: options.includes('udp') || options.includes('quic'),
    tcpKeepalive: keepaliveOf(directive, draft),
    source: directive,
    dualStack: options.includes('ipv6only=off'),
  }
}

/** `so_keepalive=on|off|[idle]:[interval]:[count]` */
function keepaliveOf(directive: Directive, draft: Draft): Part | undefined {
  const value = directive.args.findLast((arg) => arg.startsWith(keepaliveOption))?.slice(keepaliveOption.length)
  if (value === undefined || value === 'on') return undefined
  if (value === 'off') return { enabled: false }
  const [idle = '', interval = '', ...rest] = value.split(':')
  const time = (text: string, maximumMs: number): string | undefined => {
    const ms = text === '' ? undefined : timeOf(text, directive, draft, maximumMs, 1000)
    return ms === undefined ? undefined : duration(ms)
  }
  const count = rest.join(':')
  return given({
    idle: time(idle, 9 * 3600_000),
    interval: time(interval, 3600_000),
    count: count === '' ? undefined : countOf(count, directive, draft, 1, 127),
  })
}

/** Undefined: the text is not a port. */
export function portOf(text: string | undefined): number | undefined {
  return /^\d{1,5}$/.test(text ?? '') && Number(text) >= 1 && Number(text) <= 65535 ? Number(text) : undefined
}
