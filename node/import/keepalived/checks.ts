/** The checkers of one `real_server` as health checks. Pure. */
import { keepalivedMessages } from '../../../messages/en/keepalived.ts'
import { addressOf, duration, given, patternFault, plainName, type Draft, type Part } from '../draft/draft.ts'
import { Block, skipArguments } from './block.ts'
import type { Statement } from './lines.ts'

/** What a checker inherits from its real server, and that from its virtual server. */
export interface CheckDefaults {
  readonly intervalMs: number
  readonly timeoutMs: number
  readonly retries: number | undefined
  readonly retryDelayMs?: number | undefined
  readonly host: string | undefined
}

export interface Checker {
  readonly source: Statement
  /** Without the port, which may differ between members. */
  readonly check: Part
  readonly port: number | undefined
  /** The other checkers and URLs, which must all pass. They have a port only if it is not that of the server. */
  readonly additional: readonly Part[]
  /** A condition was lost that may select members by role, so the member must not get traffic. */
  readonly blocks: boolean
}

/** keepalived's defaults. */
export const checkDefaults: CheckDefaults = { intervalMs: 60_000, timeoutMs: 5000, retries: undefined, host: undefined }

/** Of several checkers of one server, the first in this order becomes `healthCheck`. */
const checkers = ['MISC_CHECK', 'SSL_GET', 'HTTP_GET', 'SMTP_CHECK', 'DNS_CHECK', 'UDP_CHECK', 'TCP_CHECK']
const maxAdditional = 7
const defaultRetries: Readonly<Record<string, number>> = { MISC_CHECK: 0, DNS_CHECK: 3 }
/** RFC 1035 §3.2.2, RFC 3596 §2.1. */
const recordTypes: ReadonlyMap<string, number> = new Map([
  ['A', 1],
  ['NS', 2],
  ['CNAME', 5],
  ['SOA', 6],
  ['MX', 15],
  ['TXT', 16],
  ['AAAA', 28],
])

export function readCheckDefaults(block: Block, outer: CheckDefaults): CheckDefaults {
  return {
    intervalMs: block.milliseconds(['delay_loop'], 0.01, 3600) ?? outer.intervalMs,
    timeoutMs: block.milliseconds(['connect_timeout', 'misc_timeout'], 0.001, 600) ?? outer.timeoutMs,
    retries: block.number(['retry', 'nb_get_retry'], 0, 99) ?? outer.retries,
    retryDelayMs: block.milliseconds(['delay_before_retry'], 0.01, 3600) ?? outer.retryDelayMs,
    host: block.last(['virtualhost'])?.args[0] ?? outer.host,
  }
}

/** @returns undefined when the real server has no checker that can be translated */
export function readChecker(
  draft: Draft,
  server: Block,
  endpoint: { readonly address: string; readonly port: number },
  outer: CheckDefaults,
): Checker | undefined {
  const all = checkers
    .flatMap((name) => server.blocks([name], 0))
    .flatMap((source) => checksOf(draft, source, endpoint.address, outer))
  const [first, ...others] = all
  if (first === undefined) return undefined
  const surplus = others.splice(maxAdditional)
  for (const { source } of surplus) draft.block(source, keepalivedMessages.tooManyChecks({ max: 1 + maxAdditional }))
  return {
    ...first,
    additional: others.map(({ check, port }) => given({ ...check, port: port === endpoint.port ? undefined : port })),
    blocks: surplus.length > 0 || all.some(({ blocks }) => blocks),
  }
}

/** One check for each URL of a checker. */
function checksOf(
  draft: Draft,
  source: Statement,
  address: string,
  outer: CheckDefaults,
): Omit<Checker, 'additional'>[] {
  // Old files have the connection options of SMTP_CHECK in a `host` block.
  const legacy =
    source.name === 'SMTP_CHECK'
      ? source.children.find(({ name, args }) => name === 'host' && args.length === 0)
      : undefined
  const block = new Block(
    draft,
    source.children.flatMap((child) => (child === legacy ? child.children : [child])),
  )
  const { intervalMs, timeoutMs, retries, retryDelayMs, host } = readCheckDefaults(block, outer)
  const port = block.number(['connect_port'], 1, 65_535)
  const target = block.last(['connect_ip'])
  const probed = target === undefined ? address : addressOf(target.args[0] ?? '')
  if (probed === undefined) skipArguments(draft, target!, target!.args)
  const probes = [probeOf(draft, source, block, host)].flat()
  block.finish()
  const fall = 1 + (retries ?? defaultRetries[source.name] ?? 1)
  const pauseMs = retryDelayMs ?? { HTTP_GET: 3000, SSL_GET: 3000, DNS_CHECK: intervalMs }[source.name] ?? 1000
  const common = {
    address: probed === address ? undefined : probed,
    interval: duration(intervalMs),
    timeout: duration(timeoutMs),
    rise: 1,
    fall,
    fastInterval: fall === 1 || pauseMs === intervalMs ? undefined : duration(pauseMs),
  }
  return probes.map(({ blocks = false, ...probe }) => ({ source, check: given({ ...probe, ...common }), port, blocks }))
}

type Probe = Part & { readonly blocks?: boolean }

function probeOf(draft: Draft, source: Statement, block: Block, host: string | undefined): Probe | Probe[] {
  switch (source.name) {
    case 'HTTP_GET':
    case 'SSL_GET': {
      const [first, ...others] = block.blocks(['url'], 0)
      return [first, ...others].map((url) =>
        httpProbe(draft, source, block, new Block(draft, url?.children ?? []), host),
      )
    }
    case 'SMTP_CHECK':
      return { type: 'smtp' }
    case 'DNS_CHECK':
      return dnsProbe(draft, source, block)
    case 'UDP_CHECK':
      return udpProbe(draft, block)
    case 'MISC_CHECK': {
      const path = block.last(['misc_path'], Infinity)
      const script = plainName(path?.args[0]?.trim().split(' ')[0]?.split('/').at(-1) ?? '') || 'check'
      const why = keepalivedMessages.scriptCheck({ script })
      draft.block(path ?? source, why)
      return { type: 'script', script, blocks: true }
    }
    default:
      return { type: 'tcp' }
  }
}

function httpProbe(draft: Draft, source: Statement, block: Block, url: Block, outerHost: string | undefined): Probe {
  const host = url.last(['virtualhost'])?.args[0] ?? outerHost
  const path = url.last(['path'])?.args[0] ?? '/'
  const codes = url.blocks(['status_code'], Infinity).flatMap((statement) => {
    const [good, bad] = [true, false].map((wanted) =>
      statement.args.filter((code) => /^[1-5]\d\d(-[1-5]\d\d)?$/.test(code) === wanted),
    )
    if (bad!.length > 0) skipArguments(draft, statement, bad!)
    return good!
  })
  const digest = url.last(['digest'])
  if (digest !== undefined) draft.note('skipped', digest, keepalivedMessages.noDigest())
  const body = bodyCondition(draft, url)
  url.finish()
  const type = source.name === 'SSL_GET' ? 'https' : 'http'
  // The name in `host` is always sent as the server name.
  if (type === 'https') block.last(['enable_sni'], 0)
  return {
    type,
    path: path.startsWith('/') ? path : `/${path}`,
    host,
    expectStatus: codes.join(',') || '200-299',
    ...body,
  }
}

function bodyCondition(draft: Draft, url: Block): Probe {
  const regex = url.last(['regex'])
  if (regex === undefined) return {}
  const pattern = regex.args[0] ?? ''
  const modifiers = url.blocks(['regex_no_match', 'regex_options', 'regex_min_offset', 'regex_max_offset'], Infinity)
  if (modifiers.length === 0 && patternFault(pattern) === undefined) return { expectBodyPattern: pattern }
  for (const source of modifiers.length === 0 ? [regex] : modifiers) {
    draft.block(source, keepalivedMessages.bodyCondition())
  }
  return { blocks: true }
}

function escaped(bytes: readonly number[]): string {
  return bytes.map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')
}

/** A query (RFC 1035 §4.1) whose response must begin with the same id. */
function dnsProbe(draft: Draft, source: Statement, block: Block): Probe {
  const type = block.last(['type'])
  const code = recordTypes.get(type?.args[0]?.toUpperCase() ?? 'SOA')
  if (code === undefined) skipArguments(draft, type!, type!.args)
  const labels = (block.last(['name'])?.args[0] ?? '.').split('.').filter((label) => label !== '')
  const name = labels.flatMap((label) => {
    const bytes = new TextEncoder().encode(label)
    return [bytes.length, ...bytes]
  })
  const id = [0x68, 0x63]
  draft.note('differs', source, keepalivedMessages.anyDnsResponse())
  const query = [...id, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...name, 0, 0, code ?? 6, 0, 1]
  return { type: 'udp', send: escaped(query), expect: escaped(id) }
}

function udpProbe(draft: Draft, block: Block): Probe {
  const bytesOf = (name: string): string | undefined => {
    const statement = block.last([name], Infinity)
    if (statement === undefined) return undefined
    if (statement.args.length === 0 || !statement.args.every((word) => /^[0-9a-f]+$/i.test(word))) {
      return void draft.note('skipped', statement, keepalivedMessages.expectedHex())
    }
    return escaped(statement.args.flatMap((word) => word.match(/..?/g)!).map((pair) => Number.parseInt(pair, 16)))
  }
  return { type: 'udp', send: bytesOf('payload'), expect: bytesOf('require_reply') }
}
