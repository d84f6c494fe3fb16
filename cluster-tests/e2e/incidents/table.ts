/** The incidents: how each is staged, and what operators must be told. */
import { execFile } from 'node:child_process'
import type { RequestListener } from 'node:http'
import { promisify } from 'node:util'
import { findProgram } from '../../../testing/find-program.ts'
import { freePort } from '../../../testing/ports.ts'
import { redis } from '../../interop/redis.ts'
import { Backend, type Site, vip } from './site.ts'

export interface Expectation {
  /** All findings in their order, as `severity code/object`. */
  readonly findings: readonly string[]
  /** Matches the text of the first finding. */
  readonly cause?: RegExp
  readonly sites?: readonly string[]
  /** Default: served. */
  readonly traffic?: string
  /** Default: redundant. */
  readonly redundancy?: string
  /** All alerts that page, without the prefix `Haechi`. */
  readonly pages?: readonly string[]
  /** The nodes that still run. Default: both. */
  readonly nodes?: readonly string[]
}

/** Stopped and faulty servers are restored after each incident. Other repairs go to `onRepair`. */
type Stage = (site: Site, onRepair: (repair: () => unknown) => void) => unknown

interface Incident extends Expectation {
  readonly stage: Stage
  /** The pool that has clients meanwhile. */
  readonly visited?: string
  readonly isInBrowser?: boolean
}

const nft = (command: string): Promise<unknown> => promisify(execFile)(findProgram('nft')!, [command])

const reply =
  (status: number, body = ''): RequestListener =>
  (request, response) =>
    void request.resume().on('end', () => response.writeHead(status).end(body))

const kill =
  (...ids: string[]): Stage =>
  ({ cluster }, onRepair) => {
    for (const id of ids) onRepair(() => cluster.start(id))
    for (const id of ids)
      if (id !== 'witness') onRepair(() => cluster.until(id, 'it has started', ({ quorum }) => quorum))
    return Promise.all(ids.map((id) => cluster.kill(id)))
  }

const closeRedis =
  (role: keyof Site['redisPorts']): Stage =>
  async ({ redisPorts }, onRepair) => {
    const elsewhere = await freePort()
    await redis(redisPorts[role], 'config', 'set', 'port', String(elsewhere))
    onRepair(() => redis(elsewhere, 'config', 'set', 'port', String(redisPorts[role])))
  }

const replaceCertificate =
  (options: Parameters<Site['storeCertificate']>[1]): Stage =>
  (site, onRepair) => {
    onRepair(() => site.storeCertificate('shop'))
    return site.storeCertificate('shop', options)
  }

export const incidents: Readonly<Record<string, Incident>> = {
  'a dead server in three pools': {
    stage: ({ servers }) => servers.shared.stop(),
    visited: 'blog',
    findings: ['critical server-down/127.82.1.1:9000'],
    cause: /127\.82\.1\.1:9000 is down.*refused/,
    sites: ['blog.test', 'shop.test', 'wiki.test'],
    traffic: 'impaired',
    pages: ['PoolEmpty'],
    isInBrowser: true,
  },
  'a lost server LAN': {
    stage: async (_site, onRepair) => {
      const chain = 'chain input { type filter hook input priority 0; ip daddr 127.82.2.0/24 drop; }'
      await nft(`table ip incidents { ${chain}; }`)
      onRepair(() => nft('delete table ip incidents'))
    },
    visited: 'erp',
    findings: ['critical server-network-down/127.82.2.0/24'],
    cause: /No server in network 127\.82\.2\.0\/24 responds/,
    sites: ['crm.test', 'erp.test'],
    traffic: 'impaired',
    pages: ['PoolEmpty'],
    isInBrowser: true,
  },
  'two dead TCP services': {
    stage: ({ servers }) => [servers.smtp.stop(), servers.imap.stop()],
    findings: ['critical server-down/127.82.1.7'],
    cause: /refused/,
    traffic: 'impaired',
    pages: ['PoolEmpty', 'PoolEmpty'],
  },
  'truncated responses': {
    stage: ({ servers }) => {
      servers.files.onRequest = (_request, response) =>
        void response.writeHead(200, { 'content-length': 1000 }).write('part', () => response.socket?.end())
    },
    visited: 'files',
    findings: ['warning pool-errors/files'],
    cause: /files fails .*member-/,
    sites: ['files.test'],
    traffic: 'impaired',
    pages: ['Errors'],
  },
  'a failing backup': {
    stage: (site, onRepair) => {
      site.servers.s3.onRequest = reply(403, '<Error><Code>AccessDenied</Code></Error>')
      onRepair(() => site.call('POST', '/backups/nightly/run'))
      return site.call('POST', '/backups/nightly/run')
    },
    findings: ['warning backup-failing/nightly'],
    cause: /AccessDenied/,
  },
  'a slow member': {
    stage: ({ servers }) =>
      (servers.app1.onRequest = (_request, response) => void setTimeout(() => response.end(), 4000)),
    visited: 'app',
    findings: ['warning member-slow/app/app1'],
    cause: /app1 \(127\.82\.1\.3:9000\) is slow: \d{4} ms/,
    sites: ['app.test'],
    isInBrowser: true,
  },
  'a failing member': {
    stage: ({ servers }) => (servers.app2.onRequest = reply(500)),
    visited: 'app',
    findings: ['warning member-failing/app/app2'],
    cause: /app2 returns 500/,
    sites: ['app.test'],
    traffic: 'impaired',
    pages: ['Errors'],
    isInBrowser: true,
  },
  'a failed health check': {
    stage: ({ servers }) => (servers.app1.onCheck = reply(503)),
    visited: 'app',
    findings: ['warning member-down/app/app1'],
    cause: /503/,
    sites: ['app.test'],
  },
  'a bad deployment on all members': {
    stage: ({ servers }) => (servers.app1.onRequest = servers.app2.onRequest = reply(500)),
    visited: 'app',
    findings: ['warning pool-errors/app'],
    cause: /returns 500/,
    traffic: 'impaired',
    pages: ['Errors'],
  },
  'the loss of the last standby': {
    stage: closeRedis('replica'),
    findings: ['warning standby-lost/db'],
    cause: /replica.*refused/,
  },
  'the loss of the primary': {
    stage: closeRedis('primary'),
    findings: ['critical pool-empty/db'],
    cause: /refused.*another role/,
    traffic: 'impaired',
    pages: ['PoolEmpty'],
  },
  'a missing intermediate': {
    stage: replaceCertificate({ hasChain: false }),
    findings: ['warning chain-incomplete/shop'],
    cause: /Issuing CA/,
    sites: ['shop.test'],
    isInBrowser: true,
  },
  'a certificate on its last day': {
    stage: replaceCertificate({ days: 0.5 }),
    findings: ['critical certificate-expiring/shop'],
    sites: ['shop.test'],
    pages: ['CriticalAlarm'],
  },
  'a wrong page with status 200': {
    stage: ({ servers }) => (servers.portal.onRequest = reply(200, 'It works!')),
    findings: ['critical monitor-failing/portal'],
    cause: /welcome/,
    sites: ['portal.test'],
    pages: ['CriticalAlarm'],
  },
  'a dead syslog collector': {
    stage: (site) => {
      site.servers.syslog.stop()
      // This change makes an audit entry to send.
      return site.storeCertificate('shop')
    },
    findings: ['warning syslog-failing/node1/siem'],
    cause: /refused/i,
  },
  'a port that another program holds': {
    stage: async (site, onRepair) => {
      const program = new Backend(vip, 8081)
      await program.restore()
      onRepair(() => program.stop())
      await site.configure({ name: 'added', port: 8081, pool: 'app' })
    },
    findings: ['critical listener-down/added'],
    cause: /in use/,
    traffic: 'impaired',
    redundancy: 'lost',
    pages: ['CriticalAlarm'],
  },
  'a dead witness': { stage: kill('witness'), findings: ['warning witness-gone/witness'], redundancy: 'lost' },
  'a dead node': {
    stage: kill('node1'),
    visited: 'shop',
    nodes: ['node2'],
    findings: ['critical node-gone/node1'],
    redundancy: 'lost',
    pages: ['CriticalAlarm'],
  },
  'a lost quorum': {
    stage: kill('node2', 'witness'),
    nodes: ['node1'],
    findings: ['critical node-gone/node2', 'critical no-quorum/node1', 'warning witness-gone/witness'],
    traffic: 'unknown',
    redundancy: 'lost',
    pages: ['NoQuorum'],
  },
  'all nodes dead': { stage: kill('node1', 'node2', 'witness'), nodes: [], findings: [], pages: ['AllNodesSilent'] },
}
