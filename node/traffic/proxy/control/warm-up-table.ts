/** The table of a warm-up (`../warm-up/README.md`). It is compiled here, because workers load no schemas. */
import { isDeepStrictEqual } from 'node:util'
import type { Worker } from 'node:worker_threads'
import { validateDocument } from '../../../config/validate.ts'
import { KeptFilterMemory } from './filter-memory.ts'
import { compileTable } from '../route/compiler.ts'
import type { RouteTable } from '../route/table.ts'
import { traitsOf, type Traits } from '../warm-up/traits.ts'
import type { ToWorker } from '../worker/worker.ts'
import { Revision } from '../../../config/revision/revision.ts'

const name = 'warm-up'
const address = '127.0.0.1'

/** Settings that every sample passes. No body is compressed: the encoders are native code, and would keep memory. */
const filterSettings: Record<Traits['filters'][number], object> = {
  access: { allowSources: ['127.0.0.0/8'], denySources: ['192.0.2.0/24'] },
  ban: { requests: 100_000, errors: 100_000, per: '1s' },
  compression: { minBytes: 1_000_000 },
  cors: { origins: ['https://warm-up.invalid'] },
}
const headers = {
  setRequest: [{ name: 'X-Tenant', value: name }],
  setResponse: [{ name: 'X-Content-Type-Options', value: 'nosniff' }],
  removeResponse: ['Server'],
}

/** Listeners and one pool on loopback, with placeholders for the ports. It shares no memory with another table. */
export function warmUpTable(traits: Partial<Traits> = { plain: true }): RouteTable {
  const hosts = ['warm-up.invalid']
  const routes = [
    { name: 'path', hosts, paths: ['/page'], pool: name },
    { name: 'host', hosts, pool: name },
  ]
  const policy = {
    ...Object.fromEntries((traits.filters ?? []).map((filter) => [filter, filterSettings[filter]])),
    ...(traits.headerEdits && { headers }),
  }
  const site = { name, hosts, ...policy, paths: [{ path: '/page', maxRequestBodyBytes: 1_000_000 }] }
  const listener = {
    address,
    pool: name,
    ...(!traits.sites && policy),
    ...(traits.routes && { routes }),
    ...(traits.rules && {
      rules: [
        { paths: ['/private'], respond: { status: 403 } },
        { setPath: { regex: '^/api/(.*)', value: '/api/v1/$1' } },
        { setHeader: { name: 'X-Real-IP', value: '$client_ip' } },
        { removeHeader: 'Priority' },
      ],
      responseRules: [{ setHeader: { name: 'X-Frame-Options', value: 'DENY' } }],
    }),
    ...(traits.rateLimit && { rateLimit: { requests: 100_000, per: '1s' } }),
    ...(traits.requestId && { requestId: {} }),
    ...(traits.logFormat && { accessLog: { format: traits.logFormat } }),
  }
  const certificates = traits.sni ? [name, 'other'] : [name]
  const https = { protocol: 'https', tls: { certificates }, http2: { enabled: traits.http2 === true } }
  const checked = validateDocument({
    haechi: 1,
    pools: [
      {
        name,
        healthCheck: { type: 'none' },
        members: [3, 4].map((port) => ({ name: `member-${port}`, address, port })),
        ...(traits.balance && { balance: traits.balance }),
        ...(traits.cookie && { persistence: { type: 'cookie' } }),
      },
    ],
    ...(traits.sites && { sites: [site] }),
    listeners: [
      ...(traits.plain ? [{ name: 'plain', port: 1, ...listener }] : []),
      ...(traits.tls ? [{ name: 'tls', port: 2, ...listener, ...https }] : []),
    ],
  })
  if (!checked.ok) throw new Error(checked.problems[0]?.message)
  const first = () => 0
  let members = 0
  return compileTable(
    0,
    new Revision(checked.document).effective,
    { listener: first, route: first, pool: first, member: () => members++ },
    new KeptFilterMemory(),
  )
}

/** Has an idle worker warm up for the active table, unless it has done so for the same traits. */
export function keepWarm(worker: Pick<Worker, 'postMessage'>, active: RouteTable, warmed: Traits | undefined): void {
  const traits = traitsOf(active)
  if ((traits.plain || traits.tls) && !isDeepStrictEqual(traits, warmed))
    worker.postMessage({ type: 'keep-warm', table: warmUpTable(traits), traits } satisfies ToWorker)
}
