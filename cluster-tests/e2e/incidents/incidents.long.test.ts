/**
 * Stages each incident of `table.ts` on a real cluster. The status, findings and alarms of every node and a real
 * Prometheus must agree on its cause, and be clear after the repair.
 *
 * `--match 'a slow member*'` runs one incident. HAECHI_REAL_DELAYS=1 leaves the alarm delays as they are.
 */
import test from 'ava'
import { isDeepStrictEqual } from 'node:util'
import { isCondition } from '../../../node/observe/conditions.ts'
import { findProgram } from '../../../testing/find-program.ts'
import { untilWith } from '../../../testing/until.ts'
import { skipIf } from '../../../vip/testing/prerequisites.ts'
import { startPrometheus } from '../../interop/prometheus.ts'
import { launchBrowser, newPage, password, screenshot, settled, signIn, whyNoBrowser } from '../browser.ts'
import { hasRealDelays, Site } from './site.ts'
import { type Expectation, incidents } from './table.ts'

const canRun = process.getuid?.() === 0 && ['prometheus', 'redis-server', 'nft'].every((name) => findProgram(name))
const whyNot = canRun ? whyNoBrowser() : 'needs root, prometheus, redis-server and nft'
const staged = skipIf(test.serial, whyNot)
const until = untilWith({ everyMs: 500, retriesErrors: true, timeoutMs: hasRealDelays ? 180_000 : 60_000 })
const bothNodes = ['node1', 'node2']
const healthy: Expectation = { findings: [] }
const teardowns: (() => unknown)[] = []
let site: Site, prometheus, page

const keyOf = ({ code, condition, object }): string => `${code ?? condition}/${object}`
const nameOf = (one): string => `${one.severity} ${keyOf(one)}`
const namesOf = (list): string[] => list.map(nameOf).sort()
const overviewUrl = (): string => `http://${site.cluster.apiAddress('node2')}/`

function same(what: string, actual: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(actual, expected))
    throw new Error(`${what}: ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`)
}

/** The limits of the test machine belong to no incident. */
const hostLimits = ['fence-limited', 'io-uring-unavailable', 'software-missing']
const incidentNames = (findings) => findings.filter(({ code }) => !hostLimits.includes(code)).map(nameOf)

/** Throws at the first difference. @returns the text of the first finding */
async function compareNode(id: string, expected: Expectation): Promise<string> {
  const [status, { findings }, { present }] = await Promise.all(
    ['/status', '/findings', '/alarms'].map(async (path) => (await site.cluster.api(id, 'GET', path)).body),
  )
  const { traffic = 'served', redundancy = 'redundant', cause, sites } = expected
  same(`${id}: findings (${findings.map((one) => one.cause).join(' | ')})`, incidentNames(findings), expected.findings)
  same(`${id}: findings in the status`, incidentNames(status.findings), expected.findings)
  same(`${id}: states`, [status.state.traffic.state, status.state.redundancy.state], [traffic, redundancy])
  if (cause) same(`${id}: "${findings[0].cause}" matches ${cause}`, cause.test(findings[0].cause), true)
  if (sites) same(`${id}: affected sites`, findings[0].affects.sites.toSorted(), sites)

  const all = findings.flatMap((one) => [one, ...one.consequences]).filter(({ code }) => isCondition(code))
  // An alarm keeps its worst severity, which a consequence may have had before its cause was known.
  same(`${id}: alarms`, present.map(keyOf).sort(), all.map(keyOf).sort())
  same(`${id}: alarms for causes`, namesOf(present.filter(({ causedBy }) => !causedBy)), namesOf(findings))

  const instance = `{instance="${site.cluster.apiAddress(id)}"}`
  same(`${id}: haechi:alarm`, namesOf(await prometheus.query('haechi:alarm')), namesOf(present))
  same(`${id}: haechi_finding`, namesOf(await prometheus.query(`haechi_finding${instance}`)), namesOf(findings))
  const counts = await prometheus.query(`count_values by (severity) ("count", haechi_findings${instance})`)
  const bySeverity = Object.fromEntries(counts.map(({ severity, count }) => [severity, Number(count)]))
  same(`${id}: haechi_findings`, bySeverity, status.findingCounts)
  return findings[0]?.cause
}

async function compareAlerts({ findings, pages = [] }: Expectation): Promise<void> {
  // Pending alerts count too, or a second page could follow unnoticed. HaechiSlow looks back five minutes.
  const alerts = await prometheus.query('ALERTS{alertname!="HaechiSlow"}')
  const paging = alerts.filter(({ severity }) => severity === 'page')
  const expected = pages.map((name) => `Haechi${name} firing`)
  same('pages', paging.map(({ alertname, alertstate }) => `${alertname} ${alertstate}`).sort(), expected)
  if (findings.length + pages.length === 0) same('alerts', alerts, [])
  const firing = alerts.filter(({ alertstate }) => alertstate === 'firing')
  const isNamed = firing.some(({ condition, object }) => findings[0]?.endsWith(` ${condition}/${object}`))
  same('an alert names the first finding', isNamed, findings.length > 0)
}

async function pagesSince(startMs: number): Promise<string[]> {
  const range = `${Math.round(performance.now() - startMs)}ms`
  const pages = await prometheus.query(`max_over_time(ALERTS{severity="page",alertstate="firing"}[${range}])`)
  return pages.map(({ alertname, object = '' }) => `${alertname} ${object}`.trim())
}

function agreeOn(what: string, expected: Expectation): Promise<string[]> {
  return until(what, async () => {
    const causes = await Promise.all((expected.nodes ?? bothNodes).map((id) => compareNode(id, expected)))
    await compareAlerts(expected)
    return causes
  })
}

async function firstOnOverview(title: string): Promise<string> {
  await page.goto(overviewUrl())
  const text = await page.getByTestId('attention').locator('li strong').first().innerText()
  await settled(page)
  await screenshot(page, `incident-${title.replaceAll(' ', '-')}`)
  await page.goto('about:blank')
  return text
}

test.before(async (t) => {
  if (whyNot !== '') return
  t.timeout(300_000)
  const owner = { teardown: (run) => void teardowns.unshift(run) }
  site = new Site()
  await site.start(owner)
  await site.call('PUT', '/users/admin', { password, mustChangePassword: false })
  const { token } = await site.call('POST', '/tokens', { name: 'prometheus', user: 'admin' })
  prometheus = await startPrometheus(
    owner,
    bothNodes.map((id) => site.cluster.apiAddress(id)),
    token,
  )
  const browser = await launchBrowser()
  owner.teardown(() => browser.close())
  page = await newPage(browser)
  await signIn(page, overviewUrl(), 'admin')
  await page.goto('about:blank')
})

test.after.always(async () => {
  for (const run of teardowns) await run()
})

staged(
  'a healthy cluster with a replica, maintenance and unused objects has no findings, alarms or alerts',
  async (t) => {
    site.visited = 'closed'
    await until('the site in maintenance has had visitors', async () => {
      return (await prometheus.query('sum(haechi_listener_requests_total{listener="web"}) > 120')).length > 0
    })
    await t.notThrowsAsync(agreeOn('healthy', healthy))
  },
)

for (const [title, incident] of Object.entries(incidents))
  staged(`${title}: all reports agree, and clear after the repair`, async (t) => {
    t.timeout(600_000)
    const repairs: (() => unknown)[] = [() => site.restoreServers()]
    const startMs = performance.now()
    const log = (text: string): void => t.log(`${Math.round((performance.now() - startMs) / 1000)} s: ${text}`)
    site.visited = incident.visited
    await t.notThrowsAsync(async () => {
      try {
        await incident.stage(site, (repair) => repairs.push(repair))
        log((await agreeOn('the incident', incident))[0] ?? 'no node responds')
        if (incident.isInBrowser) t.regex(await firstOnOverview(title), incident.cause)
      } catch (error) {
        log(error.message)
        throw error
      } finally {
        for (const repair of repairs) await repair()
        await agreeOn('after the repair', healthy)
        log(`clear; pages: ${(await pagesSince(startMs)).join(', ') || 'none'}`)
      }
    })
  })
