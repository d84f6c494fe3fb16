/** Real applications behind every protection: detect, one review, and then all jobs again while the WAF blocks. */
import assert from 'node:assert/strict'
import { networkInterfaces } from 'node:os'
import test, { type ExecutionContext } from 'ava'
import type { WafExclusion } from '../../../node/features/waf/schema.ts'
import { until } from '../../../testing/until.ts'
import { startNginx } from '../nginx.ts'
import { testWith, type Owner } from '../programs.ts'
import type { Application } from './application.ts'
import { dokuwiki } from './applications/dokuwiki.ts'
import { gitea } from './applications/gitea.ts'
import { jupyterlab } from './applications/jupyterlab.ts'
import { mediawiki } from './applications/mediawiki.ts'
import { minio } from './applications/minio.ts'
import { phpmyadmin } from './applications/phpmyadmin.ts'
import { radicale } from './applications/radicale.ts'
import { registry } from './applications/registry.ts'
import { roundcube, roundcubeBelowPrefix } from './applications/roundcube.ts'
import { wordpress } from './applications/wordpress.ts'
import { Front, hostOf } from './front.ts'
import { fieldOf, fieldsBeside, scannersOf, unblockedProbes } from './probes.ts'
import { acceptReview, eventsOf, neighbour, protect, screenCounts, setProfile } from './protections.ts'
import { work } from './workday.ts'

const applications = [
  wordpress,
  dokuwiki,
  phpmyadmin,
  gitea,
  registry,
  jupyterlab,
  minio,
  mediawiki,
  roundcube,
  roundcubeBelowPrefix,
  radicale,
]
const seed = process.env['HAECHI_SEED'] ?? '1'
// The test changes routes, and no application may reach another machine.
const isIsolated = process.getuid?.() === 0 && Object.keys(networkInterfaces()).join() === 'lo'
const needs = [
  'chromium',
  'nginx',
  '/usr/share/modsecurity-crs',
  ...(isIsolated ? [] : ['root and a network namespace']),
]

const teardowns: (() => unknown)[] = []
const shared: Owner = { teardown: (end) => void teardowns.unshift(end) }
test.after.always(async () => {
  for (const end of teardowns) await end()
})

let starting: Promise<Front> | undefined
const screenResults: { screened: number; requests: number }[] = []

async function startFront(): Promise<Front> {
  const front = await Front.start(shared)
  await front.publish(neighbour, (await startNginx(shared, 'return 200;')).port)
  await protect(shared, front)
  await acceptReview(front, neighbour)
  return front
}

/** Does the jobs in detect mode, with scanners between them, and accepts the review. */
async function tune(t: ExecutionContext, front: Front, application: Application): Promise<WafExclusion[]> {
  const { name, profile, guardedFields, detectDays = 1 } = application
  const host = hostOf(name)
  if (profile !== undefined) await setProfile(front, host, profile)
  const scanners = scannersOf(front, host, guardedFields)
  const user = front.newClient()
  for (let day = 0; day < detectDays; day++)
    await work(front, application, `${seed} detect ${day}`, user, async () => scanners.pop()?.())
  assert.equal(scanners.length, 0)
  const { proposals, setAside } = await acceptReview(front, host)
  for (const { exclusion, addresses } of proposals) {
    t.log(`Accepted: ${JSON.stringify(exclusion)}`)
    t.deepEqual(addresses, [user], 'no scanner supports a proposal')
  }
  for (const { reason, examples } of setAside.filter(({ addresses }) => addresses.includes(user)))
    t.log(`Set aside from the user, as ${reason}: ${examples.join('; ')}`)
  t.true(
    setAside.some(({ addresses }) => !addresses.includes(user)),
    'the review has seen the scanners',
  )
  return proposals.map(({ exclusion }) => exclusion)
}

/** Does the jobs as another client, with other names and texts. */
async function workWhileBlocking(t: ExecutionContext, front: Front, application: Application): Promise<void> {
  const before = await screenCounts(front)
  const user = front.newClient()
  const failure = await work(front, application, `${seed} block`, user).catch((error: Error) => error.message)
  const after = await screenCounts(front)
  // Clients retry or ignore some refusals, so a finished job is not enough.
  t.deepEqual({ failure, blocked: await eventsOf(front, user) }, { failure: undefined, blocked: [] })
  t.is(after.state, 'on')
  const screened = after.screened - before.screened
  const requests = screened + after.referred - before.referred
  screenResults.push({ screened, requests })
  t.log(`${Object.keys(application.jobs).length} jobs; ${screened} of ${requests} requests were screened`)
}

for (const application of applications) {
  const { name, guardedFields } = application
  testWith(...needs, ...application.needs)(
    `${name}: after one review, all jobs work and probes are blocked`,
    async (t) => {
      t.timeout(600_000)
      t.log(`Replay: HAECHI_SEED=${seed} npm test -- cluster-tests/interop/daily-jobs --match '${name}:*'`)
      const host = hostOf(name)
      const front = await (starting ??= startFront())
      await front.publish(host, await application.start(t, `https://${host}`))
      const exclusions = await tune(t, front, application)
      await workWhileBlocking(t, front, application)
      t.deepEqual(await unblockedProbes(front, host, [...guardedFields, ...fieldsBeside(exclusions)]), [])
      const opened = [...(application.profileFields ?? []), ...exclusions.map(fieldOf)]
      t.deepEqual(await unblockedProbes(front, neighbour, [...guardedFields, ...opened]), [])
    },
  )
}

const allNeeds = new Set([...needs, ...applications.flatMap((one) => one.needs)])

testWith(...allNeeds)('at least 90 % of the requests of the tuned applications are screened', async (t) => {
  const total = (key: 'screened' | 'requests'): number => screenResults.reduce((sum, one) => sum + one[key], 0)
  t.log(`${total('screened')} of ${total('requests')}`)
  t.is(screenResults.length, applications.length)
  t.true(total('screened') >= 0.9 * total('requests'))
})

testWith(...needs)('a client of these sites is banned when it exceeds the error limit', async (t) => {
  const front = await (starting ??= startFront())
  const client = front.newClient()
  const probe = { path: '/?text=%3Cscript%3E' }
  // The last requests are reset or dropped.
  for (let count = 0; count < 40; count++) void front.send(neighbour, probe, client).catch(() => {})
  await until('the ban is listed', async () => JSON.stringify(await front.api('GET', '/bans')).includes(`"${client}"`))
  t.pass()
})
