/**
 * Each outside service of the table first refuses Haechi's credential, and then stops. Exactly one finding must name it
 * and its sites, and clear after the repair. The services fail at the same time, so no finding may hide another.
 */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import test from 'ava'
import type { ExpiryView } from '../../../node/observe/dependencies/schemas.ts'
import type { FindingsView, FindingView } from '../../../node/observe/finding-schemas.ts'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { findProgram } from '../../../testing/find-program.ts'
import { skipIf } from '../../../vip/testing/prerequisites.ts'
import { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import { scratchDirectory, Teardowns } from '../../lab/program.ts'
import { apply } from '../snmp.ts'
import { front, merged, type Row, type Running, sitesPort, type Stage, testNetwork } from './stage.ts'
import { table } from './table.ts'

const limitMs = 240_000
const all = Object.entries(table).flatMap(([kind, { rows }]) => rows.map((row) => ({ kind, ...row })))
const missing = all.flatMap(({ programs }) => programs).filter((name) => findProgram(name) === undefined)
const step = skipIf(test.serial, process.getuid?.() === 0 && missing.length === 0 ? '' : `needs root and ${missing}`)

/** Findings about a service, and those that its failure could cause. Others are about the test's host. */
const relevant =
  /^(dependency|discovery|acme|backup|syslog|destination|kubernetes|pool|member|server|listener)-|^node-degraded/

type Started = Row & Running & { readonly kind: string }

async function read<T>({ cluster }: Stage, path: string): Promise<T> {
  return (await cluster.api<T>('node1', 'GET', path)).body
}

/** How the findings differ from one for each of `failing`. */
async function differences(stage: Stage, failing: readonly Started[]): Promise<string[]> {
  const { findings } = await read<FindingsView>(stage, '/findings?limit=200')
  const isOf = ({ code, object, cause, severity, affects }: FindingView, row: Row): boolean =>
    code === row.finding &&
    severity !== 'info' &&
    row.names.test(`${object} ${cause}`) &&
    isDeepStrictEqual(affects.sites.toSorted(), row.sites)
  const left = findings.filter(({ code }) => relevant.test(code))
  const lacking = failing.filter((row) => {
    const at = left.findIndex((one) => isOf(one, row))
    return at < 0 || left.splice(at, 1).length === 0
  })
  return [
    ...lacking.map(({ kind, name }) => `no finding for ${kind}/${name}`),
    ...left.map(({ code, object, cause, affects }) => `unexpected: ${code} ${object} [${affects.sites}] ${cause}`),
  ]
}

/** The rows whose entry in the register lacks this time, or has an older one. */
async function without(stage: Stage, rows: readonly Started[], time: 'success' | 'failure', sinceEpochMs: number) {
  const { entries } = await read<ExpiryView>(stage, '/expiry')
  const isOf = (entry: (typeof entries)[number], { kind, name }: Started): boolean =>
    entry.kind === kind && (typeof name === 'string' ? name === entry.name : name.test(entry.name))
  const timeOf = (entry: (typeof entries)[number] | undefined): number =>
    (time === 'success' ? entry?.lastSuccessEpochMs : entry?.lastFailure?.atEpochMs) ?? -1
  return rows
    .filter((row) => timeOf(entries.find((entry) => isOf(entry, row))) < sinceEpochMs)
    .map(({ kind, name }) => `no ${time} of ${kind}/${name}`)
}

/** @returns what was still wrong at the time limit */
async function settle(check: () => Promise<string[][]>): Promise<string[]> {
  for (const endMs = performance.now() + limitMs; ; await sleep(1000)) {
    const wrong = (await check()).flat()
    if (wrong.length === 0 || performance.now() > endMs) return wrong
  }
}

for (const [title, rows] of [
  ['the services', all.filter(({ isExclusive }) => !isExclusive)],
  ['RADIUS and the outbound proxy', all.filter(({ isExclusive }) => isExclusive)],
] as const) {
  step(`${title}: a revoked credential and a stop each cause one finding, which clears after the repair`, async (t) => {
    t.timeout(6 * limitMs)
    const owner = new Teardowns()
    t.teardown(() => owner.end())
    execFileSync('ip', ['route', 'replace', 'local', testNetwork.prefix, 'dev', 'lo'])
    owner.teardown(() => execFileSync('ip', ['route', 'delete', 'local', testNetwork.prefix, 'dev', 'lo']))
    const issuer = await makeCertificate('Public CA', { ca: true })
    const leaf = await makeCertificate('public', { issuer, names: [testNetwork.direct] })
    const env = { NODE_EXTRA_CA_CERTS: join(scratchDirectory(owner), 'ca.pem') }
    writeFileSync(env.NODE_EXTRA_CA_CERTS, issuer.pem)
    const cluster = new LoopbackCluster(front, ['node1'], { workers: 2, env })
    owner.teardown(() => cluster.destroy())
    await cluster.create()
    await apply(cluster, 'node1', { haechi: 1 })
    const stage: Stage = {
      cluster,
      publicKeys: { cert: leaf.pem, key: leaf.keyPem },
      teardown: (action) => owner.teardown(action),
    }
    const results = await Promise.allSettled(rows.map(async (row) => ({ ...row, ...(await row.start(stage)) })))
    const started: Started[] = results.map((result) => {
      if (result.status === 'rejected') throw result.reason
      return result.value
    })
    const routes = started.flatMap((row) => row.routes ?? [])
    const base = { haechi: 1, listeners: [{ name: 'sites', address: front, port: sitesPort, routes }] }
    await apply(cluster, 'node1', started.map(({ settings }): unknown => settings).reduce(merged, base) as object)
    for (const { prepare } of started) await prepare?.()

    let isOver = false
    const users = started.map(async ({ use }) => {
      // oxlint-disable-next-line no-unmodified-loop-condition -- the teardown sets it
      while (use !== undefined && !isOver) await Promise.all([use().catch(() => undefined), sleep(2000)])
    })
    owner.teardown(() => {
      isOver = true
      return Promise.all(users)
    })

    const works = (which: readonly Started[], sinceEpochMs: number): Promise<string[]> =>
      settle(() => Promise.all([differences(stage, []), without(stage, which, 'success', sinceEpochMs)]))
    t.deepEqual(await works(started, 0), [], 'at the start')
    for (const fault of ['revoke', 'stop'] as const) {
      const failing = started.filter((row) => typeof row[fault] !== 'string')
      const causedEpochMs = Date.now()
      const repairs = await Promise.all(failing.map((row) => (row[fault] as Running['stop'])()))
      const fails = () => Promise.all([differences(stage, failing), without(stage, failing, 'failure', causedEpochMs)])
      t.deepEqual(await settle(fails), [], `after ${fault}`)
      const repairedEpochMs = Date.now()
      await Promise.all(repairs.map((repair) => repair()))
      t.deepEqual(await works(failing, repairedEpochMs), [], `after the repair of ${fault}`)
    }
  })
}
