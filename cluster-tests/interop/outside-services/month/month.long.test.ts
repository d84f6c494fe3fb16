/**
 * Three nodes and a mock of each outside service, on a stepped clock. A healthy month must raise no alarm, and a day with
 * wrong credentials must lock no account. Between steps the nodes' timers run, but not their work of every second.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import test, { type ExecutionContext } from 'ava'
import type { serviceKinds } from '../../../../node/observe/dependencies/kinds.ts'
import { makeCertificate } from '../../../../node/traffic/certificates/testing/chain.ts'
import { skipIf } from '../../../../vip/testing/prerequisites.ts'
import { Teardowns } from '../../../lab/program.ts'
import { merged, testNetwork } from '../stage.ts'
import { SteppedClock } from './clock.ts'
import { SteppedCluster } from './cluster.ts'
import { alarmSyslog, mail, outboundProxy, s3, webhook } from './delivery-mocks.ts'
import { change, dayMs, hourMs, minuteMs, type Mock, Requests } from './mock.ts'
import { consoleLdap, consoleOidc, forwardAuth, jwks, ldap, oidc, radius } from './sign-in-mocks.ts'
import { acme, adCs, consul, dns, dnsProvider, ejbca, freeIpa, kubernetes, ocsp, spamhaus } from './update-mocks.ts'

/** A text says why a kind has no mock. `../faults.long.test.ts` has all kinds, in real time. */
const mocksByKind: Readonly<Record<(typeof serviceKinds)[number], readonly Mock[] | string>> = {
  oidc: [oidc],
  'console-oidc': [consoleOidc],
  jwks: [jwks],
  ldap: [ldap],
  'console-ldap': [consoleLdap],
  radius: [radius],
  'forward-auth': [forwardAuth],
  acme: [acme],
  'dns-provider': [dnsProvider],
  ocsp: [ocsp],
  'list-url': [adCs, ejbca, freeIpa, spamhaus],
  dns: [dns],
  consul: [consul],
  kubernetes: [kubernetes],
  backup: [s3],
  webhook: [webhook],
  mail: [mail],
  'alarm-syslog': [alarmSyslog],
  'outbound-proxy': [outboundProxy],
  syslog: 'its sender is a thread, which has the real clock',
  tracing: 'its exporter is a thread, which has the real clock',
  'gslb-site': 'sites exchange reports every second, which is too many for a month',
}
const allMocks = Object.values(mocksByKind).flatMap((mocks) => (typeof mocks === 'string' ? [] : mocks))

const fineStepMs = minuteMs
const coarseStepMs = 2 * hourMs
/** Users log in this often, on the nodes in turn. */
const useEveryMs = 4 * hourMs

const step = skipIf(test.serial, process.getuid?.() === 0 ? '' : 'needs root')

async function start(t: ExecutionContext, mocks: readonly Mock[], wrongFromStart: readonly Mock[] = []) {
  t.timeout(20 * minuteMs)
  const owner = new Teardowns()
  t.teardown(() => owner.end())
  execFileSync('ip', ['route', 'replace', 'local', testNetwork.prefix, 'dev', 'lo'])
  owner.teardown(() => execFileSync('ip', ['route', 'delete', 'local', testNetwork.prefix, 'dev', 'lo']))
  // OpenSSL checks the mocks' certificate by the real clock.
  const issuer = await makeCertificate('Mocks CA', { ca: true, days: 3650 })
  const names = ['127.0.0.1', testNetwork.direct, testNetwork.proxied, 'secure.test']
  const { pem: cert, keyPem: key } = await makeCertificate('mocks', { issuer, names, days: 365 })
  const clock = new SteppedClock(Math.ceil(Date.now() / dayMs) * dayMs)
  owner.teardown(() => clock.restore())
  const cluster = new SteppedCluster(clock)
  const teardown = (action: () => unknown): void => owner.teardown(action)
  const services = await Promise.all(
    mocks.map(async (mock) => {
      const requests = new Requests()
      requests.isCredentialWrong = wrongFromStart.includes(mock)
      return { ...mock, requests, ...(await mock.start({ requests, keys: { cert, key }, teardown })) }
    }),
  )
  // In memory, because the clock waits for each sync of a file.
  const directory = mkdtempSync('/dev/shm/haechi-month-')
  owner.teardown(() => rmSync(directory, { recursive: true, force: true }))
  await cluster.start(directory)
  owner.teardown(() => cluster.stop())
  const leader = cluster.nodes[0]!
  const own = {
    mocks: { kind: 'authority', certificates: issuer.pem },
    'mock-server': { certificate: cert + issuer.pem, key },
  }
  for (const certificates of [own, ...services.map((service) => service.certificates ?? {})])
    for (const [name, body] of Object.entries(certificates)) await change(leader, 'PUT', `/certificates/${name}`, body)
  const routes = services.flatMap((service) => service.routes ?? [])
  const base = { haechi: 1, listeners: [{ name: 'sites', address: '127.0.0.1', port: 80, routes }] }
  const documentOf = (some: typeof services): object =>
    some.map(({ settings }): unknown => settings).reduce(merged, base) as object
  // The revocation lists must be there before a listener requires client certificates.
  await change(leader, 'PUT', '/config', { ...documentOf(services), listeners: base.listeners })
  for (let seconds = 0; seconds < 10; seconds++) await cluster.step(1000)
  await change(leader, 'PUT', '/config', documentOf(services))
  for (const { prepare } of services) await prepare?.(leader)

  let uses = 0
  let useEpochMs = Date.now() + 10 * minuteMs
  /** Each finding that was above `info` at any step, and when it was first seen. */
  const seen = new Map<string, string>()
  const failedUses = new Set<string>()
  const findings = (): string[] =>
    cluster.findings
      .filter(({ severity }) => severity !== 'info')
      .map(({ code, object, cause }) => `${code} ${object} ${cause}`)
  const run = async (forMs: number, stepMs: number): Promise<void> => {
    for (const endEpochMs = Date.now() + forMs; Date.now() < endEpochMs;) {
      await cluster.step(Math.min(stepMs, ...services.map(({ maxStepMs }) => maxStepMs?.() ?? Infinity)))
      for (const text of findings()) {
        const name = text.split(' ', 2).join(' ')
        if (!seen.has(name)) seen.set(name, `${new Date().toISOString()} ${text}`)
      }
      if (Date.now() < useEpochMs) continue
      useEpochMs += useEveryMs
      const node = cluster.nodes[uses++ % cluster.nodes.length]!
      for (const { name, use } of services) if ((await use?.(node)) === false) failedUses.add(name)
    }
  }
  /** Consul and Kubernetes repeat a request every minute and have no longer schedule. A month of that is too slow. */
  const removeWatches = (): Promise<void> =>
    change(
      leader,
      'PUT',
      '/config',
      documentOf(services.filter(({ name }) => name !== consul.name && name !== kubernetes.name)),
    )
  return { cluster, leader, services, seen, failedUses, findings, run, removeWatches }
}

/** The most of these times within any period of this length. */
const mostWithin = (times: readonly number[], periodMs: number): number => {
  let first = 0
  return times.reduce((most, time, at) => {
    while (times[first]! <= time - periodMs) first++
    return Math.max(most, at - first + 1)
  }, 0)
}

// The console has either LDAP or RADIUS.
for (const [title, mocks] of [
  ['the services', allMocks.filter((mock) => mock !== radius)],
  ['RADIUS', [radius]],
] as const) {
  step(`${title}: a healthy month raises no alarm, and requests stay within their limits`, async (t) => {
    const { cluster, leader, services, seen, failedUses, run, removeWatches } = await start(t, mocks)
    await run(hourMs, fineStepMs)
    const countedEpochMs = Date.now()
    await run(dayMs, fineStepMs)
    await removeWatches()
    await run(29 * dayMs, coarseStepMs)
    const counts = services.map(({ name, maxPerDay, requests: { all } }) => {
      const later = all.filter((time) => time > countedEpochMs)
      const firstDay = later.filter((time) => time <= countedEpochMs + dayMs).length
      return { name, maxPerDay, firstDay, busiestDay: mostWithin(later, dayMs), total: all.length }
    })
    const rows = counts.map(({ name, firstDay, busiestDay }) => `| ${name} | ${firstDay} | ${busiestDay} |`)
    console.log(['| requests to | first day | busiest day |', ...rows].join('\n'))
    const { present, recent } = leader.monitoring.alarms.view()
    const result = {
      findings: [...seen.values()],
      alarms: [...present, ...recent].map(({ condition, object }) => `${condition} ${object}`),
      failedUses: [...failedUses],
      tooMany: counts.filter(({ busiestDay, maxPerDay }) => busiestDay > maxPerDay).map(({ name }) => name),
      unused: counts.filter(({ total, maxPerDay }) => total === 0 && maxPerDay > 0).map(({ name }) => name),
    }
    t.deepEqual(result, { findings: [], alarms: [], failedUses: [], tooMany: [], unused: [] }, cluster.lines.join('\n'))
  })

  step(
    `${title}: a credential that is wrong for a day causes one finding, and at most 3 refusals in 4 hours`,
    async (t) => {
      const early = mocks.filter(({ isCredentialUsedOnce }) => isCredentialUsedOnce)
      const { cluster, leader, services, failedUses, findings, run } = await start(t, mocks, early)
      await run(15 * minuteMs, fineStepMs)
      const before = [...findings().filter((text) => !early.some(({ finding }) => finding!.test(text))), ...failedUses]
      const refusing = services.filter(({ finding }) => finding !== undefined)
      for (const { requests } of refusing) requests.isCredentialWrong = true
      for (const { needCredential, isCredentialUsedOnce } of refusing)
        if (!isCredentialUsedOnce) await needCredential?.(leader)
      await run(dayMs, 5 * fineStepMs)
      const all = findings()
      const counts = refusing.map(({ name, finding, maxRefusals = 3, requests: { refused } }) => ({
        name,
        maxRefusals,
        findings: all.filter((text) => finding!.test(text)).length,
        refusals: mostWithin(refused, 4 * hourMs),
      }))
      const rows = counts.map((count) => `| ${count.name} | ${count.findings} | ${count.refusals} |`)
      console.log(['| wrong credential for | findings | most refusals in 4 hours |', ...rows].join('\n'))
      const result = {
        before,
        wrong: counts.filter(
          (count) => count.findings !== 1 || count.refusals < 1 || count.refusals > count.maxRefusals,
        ),
        others: all.filter((text) => !refusing.some(({ finding }) => finding!.test(text))),
      }
      t.deepEqual(result, { before: [], wrong: [], others: [] }, cluster.lines.join('\n'))
    },
  )
}
