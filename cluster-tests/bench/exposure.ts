/**
 * `npm run bench -- exposure`: the CPU time that exposure adds to a change of one site, at the large site with a policy
 * on every site. It includes the derivation of guards for unknown hosts, and fails if a median is above the limit.
 */
import assert from 'node:assert/strict'
import { atOnce, type Steps } from '../../node/base/slices/steps.ts'
import { exposureHazards } from '../../node/changes/exposure/effects.ts'
import { surveyOf } from '../../node/changes/exposure/findings.ts'
import type { ConfigurationDocument, Route } from '../../node/config/schema/document.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { frozen } from '../../node/config/values/frozen.ts'
import { hostName, poolName, siteDocument, siteSize } from '../load/large-site/site.ts'
import { effectiveOf, revisionOf } from '../../node/config/testing/revisions.ts'

type Document = ConfigurationDocument

const limitMs = 50
const rounds = 9
const size = siteSize(1)

function withRoutes(document: Document, edit: (routes: Route[]) => Route[]): Document {
  return { ...document, listeners: document.listeners.map((one) => ({ ...one, routes: edit(one.routes) })) }
}

const changes: Record<string, (document: Document, site: number) => Document> = {
  'remove a guard': (document, site) => ({
    ...document,
    sites: document.sites!.with(site, { ...document.sites![site]!, paths: [] }),
  }),
  'add a path': (document, site) =>
    withRoutes(document, (routes) =>
      routes.toSpliced(site, 0, { ...routes[site]!, name: `api-${site}`, paths: ['/api'], pool: poolName(1) }),
    ),
  'change servers': (document, site) => {
    const pool = document.pools[site]!
    return {
      ...document,
      pools: document.pools.with(site, { ...pool, members: pool.members.map((one) => ({ ...one, port: 9002 })) }),
    }
  },
  'add a name': (document, site) =>
    withRoutes(document, (routes) => [
      ...routes,
      { name: `new-${site}`, hosts: [`new-${site}.test`], paths: [], pool: poolName(site) },
    ]),
}

function timed<Result>(steps: Steps<Result>): [ms: number, result: Result] {
  const start = process.threadCpuUsage()
  const result = atOnce(steps)
  const { user, system } = process.threadCpuUsage(start)
  return [(user + system) / 1000, result]
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

const sites = Array.from({ length: size.hosts }, (_, site) => ({
  name: `site-${site}`,
  hosts: [hostName(site)],
  rateLimit: { requests: 1000 },
  paths: [
    { path: '/admin', access: { allowSources: [`10.${site >> 8}.${site & 255}.0/24`] } },
    { path: '/.git', deny: true },
  ],
}))
const checked = validateDocument({ ...siteDocument(size), sites })
assert(checked.ok)
const plain = checked.document
const layouts: Record<string, Document> = {
  'host routes only': plain,
  'with a default pool': { ...plain, listeners: plain.listeners.map((one) => ({ ...one, pool: poolName(0) })) },
  'with a path for all hosts': withRoutes(plain, (routes) => [
    { name: 'common', hosts: [], paths: ['/common'], pool: poolName(0) },
    ...routes,
  ]),
}

for (const [layout, first] of Object.entries(layouts)) {
  let active = frozen(first)
  const [firstMs, firstSurvey] = timed(surveyOf(revisionOf(active)))
  let survey = firstSurvey
  console.log(`${layout}: the first search for findings takes ${firstMs.toFixed(0)} ms in the background`)
  for (const [name, change] of Object.entries(changes)) {
    const [effects, findings]: [number[], number[]] = [[], []]
    for (let round = 1; round <= rounds; round++) {
      const draft = frozen(change(active, 400 * round))
      // Every change computes this anyway.
      effectiveOf(draft)
      const [ms, hazards] = timed(exposureHazards(revisionOf(active), revisionOf(draft), []))
      assert.equal(
        hazards.some(({ isHard }) => isHard),
        name === 'remove a guard',
      )
      const [surveyMs, next] = timed(surveyOf(revisionOf(draft), survey))
      effects.push(ms)
      findings.push(surveyMs)
      survey = next
      active = draft
    }
    const [middle, most, later] = [median(effects), Math.max(...effects), median(findings)].map((ms) => ms.toFixed(1))
    console.log(`  ${name.padEnd(16)} median ${middle} ms, maximum ${most} ms; then ${later} ms for findings`)
    if (median(effects) > limitMs) process.exitCode = 1
  }
}
