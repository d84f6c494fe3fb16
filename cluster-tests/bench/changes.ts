/**
 * `npm run bench -- changes [--scale N]`: the CPU time of a change to one site of the large site, as entries and as the
 * routes and pools that these stand for. It runs from the API request to the route table, in one process.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { createApi } from '../../node/api/server.ts'
import { TestNode } from '../../node/api/testing/node.ts'
import type { ConfigurationDocument as Document } from '../../node/config/schema/document.ts'
import { validateInput } from '../../node/config/typed.ts'
import { createLog } from '../../node/observe/node-log/log.ts'
import { commandLevel } from '../../node/state/level.ts'
import { apiRequest } from '../lab/api.ts'
import { poolName, siteAsEntries, siteCertificates, siteSize } from '../load/large-site/site.ts'
import { median, verdict } from './proxy/figures.ts'
import { atOnce } from '../../node/base/slices/steps.ts'
import { KeptFilterMemory } from '../../node/traffic/proxy/control/filter-memory.ts'
import { TableCompiler } from '../../node/traffic/proxy/route/compiler.ts'
import { expandedOf } from '../../node/config/testing/revisions.ts'
import type { Revision } from '../../node/config/revision/revision.ts'

const { values } = parseArgs({ options: { scale: { type: 'string', default: '1' }, layout: { type: 'string' } } })
const size = siteSize(Number(values.scale))
const rounds = 11
/** Runs of one layout differ by this much. */
const limit = 1.1

type Request = readonly [method: string, path: string, body: object]

const weighted = <Member>(members: readonly Member[]): Member[] => members.with(0, { ...members[0]!, weight: 9 })
const withEntry = (document: Document, site: number, fields: object): Document => ({
  ...document,
  sites: document.sites!.with(site, { ...document.sites![site]!, ...fields }),
})
const isInRoutes = ({ pools }: Document): boolean => pools.length > 0

const changes: Record<string, (active: Revision, site: number) => Request> = {
  'a weight, as a pool': ({ expanded }, site) => {
    const pool = expanded.pools[site]!
    return ['PUT', `/pools/${pool.name}`, { ...pool, members: weighted(pool.members) }]
  },
  'a weight, as a part': ({ stored: document }, site) => {
    const [pool, entry] = [document.pools[site], document.sites![site]!]
    const part = pool
      ? { pools: [{ ...pool, members: weighted(pool.members) }] }
      : { sites: [{ ...entry, servers: weighted(entry.servers!) }] }
    return ['PATCH', '/config', part]
  },
  'a guard': ({ stored: document }, site) => [
    'PUT',
    `/site-policies/site-${site}`,
    { ...document.sites![site], maxRequestBodyBytes: 1e6 },
  ],
  'a path, in the whole document': ({ stored: document }, site) => {
    const pool = poolName(site + 1)
    if (!isInRoutes(document)) return ['PUT', '/config', withEntry(document, site, { paths: [{ path: '/api', pool }] })]
    const [listener] = document.listeners
    const at = listener!.routes.findIndex(({ name }) => name === `site-${site}`)
    const routes = listener!.routes.toSpliced(at, 0, {
      ...listener!.routes[at]!,
      name: `site-${site}-api`,
      paths: ['/api'],
      pool,
    })
    return ['PUT', '/config', { ...document, listeners: [{ ...listener, routes }] }]
  },
}

/** The median milliseconds of each change. */
async function measure(layout: string, directory: string): Promise<Record<string, number>> {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const node = await TestNode.create(directory)
  const socketPath = join(directory, 'api.sock')
  const api = await createApi(
    node,
    { host: '127.0.0.1', port: 0, socketPath, consoleDirectory: directory },
    createLog('api', { level: 'error' }),
  )
  const send = async (method: string, path: string, body: unknown): Promise<void> => {
    const headers = path.startsWith('/certificates/') ? {} : { 'if-match': `"${node.state().revision}"` }
    const response = await apiRequest(socketPath, method, `${path}?accept=all`, body, { headers, timeoutMs: 600_000 })
    assert(response.status < 300, JSON.stringify(response.body).slice(0, 1000))
  }
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  for (const { name, ...body } of (await siteCertificates(size)).certificates)
    await send('PUT', `/certificates/${name}`, body)
  const read = validateInput(siteAsEntries(size))
  assert(read.ok)
  await send('PUT', '/config', layout === 'entries' ? read.document : expandedOf(read.document))
  // The reports of a real node are incremental, unlike those of the test node.
  const overview = node.overview(false)
  node.overviewInSlices = async () => overview
  const slots = { listener: () => 0, route: () => 0, pool: () => 0, member: () => 0 }
  const compiler = new TableCompiler(slots, new KeptFilterMemory())
  const compile = () => atOnce(compiler.compile(node.state().revision, node.state().active.effective))
  compile()
  const figures: Record<string, number> = {}
  let site = 0
  for (const [name, change] of Object.entries(changes)) {
    const times: number[] = []
    while (times.length < rounds) {
      const before = node.state().active
      const [method, path, body] = change(before, (site += 2))
      const text = JSON.stringify(body)
      const start = process.threadCpuUsage()
      await send(method, path, text)
      compile()
      const { user, system } = process.threadCpuUsage(start)
      times.push((user + system) / 1000)
      const known = before.expansion.sites
      const expanded = [...node.state().active.expansion.sites].filter(
        ([key, one]) => one.site !== known.get(key)!.site,
      )
      assert.equal(expanded.length, layout === 'entries' ? 1 : 0)
    }
    figures[name] = median(times)
  }
  await api.close()
  return figures
}

if (values.layout === undefined) {
  const [routes, entries] = ['routes', 'entries'].map((layout) => {
    const options = [...process.execArgv, import.meta.filename, '--scale', values.scale, '--layout', layout]
    return JSON.parse(execFileSync(process.execPath, options, { encoding: 'utf8' })) as Record<string, number>
  })
  for (const name of Object.keys(changes)) {
    const ratio = entries![name]! / routes![name]!
    console.log(
      `${name.padEnd(30)} ${entries![name]!.toFixed(0)} ms as entries, ${routes![name]!.toFixed(0)} ms as routes; ` +
        `${ratio.toFixed(2)} × (at most ${limit}: ${verdict(ratio <= limit)})`,
    )
    if (ratio > limit) process.exitCode = 1
  }
} else {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-bench-'))
  try {
    console.log(JSON.stringify(await measure(values.layout, directory)))
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
