/** The WAF in a real cluster: events, exclusions, a VIP that outlasts the engines, the screen and the review. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ExecutionContext } from 'ava'
import type { WafEventsView, WafReviewView, WafStatusView } from '../../node/features/waf/api-schemas.ts'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { wafTest } from '../../node/features/waf/service/testing.ts'
import { demand } from '../../testing/demands.ts'
import { DevCluster, freeBasePort, fetchOnce, until } from './dev-cluster.ts'

// A VIP on loopback refuses connections as soon as its lease lapses. The VIP must stay while the test overloads the
// machine, so the nodes need the priority that they have in production.
demand('real-timing')

const address = '127.61.1.1'
const port = 18_161
const url = `http://${address}:${port}`
const attack = `/post?text=${encodeURIComponent('<script>alert(1)</script>')}`
/** An address as Host scores, so the screen would refer every request. */
const headers = { host: 'shop.example', 'user-agent': 'test', accept: '*/*' }
const statusOf = async (path: string): Promise<number> =>
  (await fetchOnce(url + path, { headers, timeoutMs: 30_000 })).status

/** The engine processes below a process. */
function enginesBelow(pid: number): number[] {
  try {
    if (readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('waf/service/engine/main')) return [pid]
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean)
    return children.flatMap((child) => enginesBelow(Number(child)))
  } catch {
    // It has ended meanwhile.
    return []
  }
}

async function startSite(t: ExecutionContext) {
  t.timeout(240_000)
  const member = createServer((request, response) => request.resume().on('end', () => response.end('ok')))
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const cluster = new DevCluster({
    vip: `${address}:${port}`,
    basePort: await freeBasePort(),
    workers: 2,
    restarts: false,
  })
  t.teardown(() => cluster.destroy())
  await cluster.ready()
  const read = async <T>(id: string, path: string): Promise<T> => (await cluster.api<T>(id, 'GET', path)).body
  const change = (id: string, method: string, path: string, body: unknown) =>
    until(`${method} ${path}`, async () => {
      const { revision } = await read<ConfigView>(id, '/config')
      return (await cluster.api(id, method, path, body, { 'if-match': `"${revision}"` })).status === 200
    })
  const { vips } = (await read<ConfigView>('node1', '/config')).document
  const members = [{ name: 'm', address: '127.0.0.1', port: (member.address() as AddressInfo).port }]
  const configure = (id: string, wafEngine: object, listener: object, failover: object = {}) =>
    change(id, 'PUT', '/config', {
      haechi: 1,
      vips,
      failover: { timing: 'wan', ...failover },
      wafEngine,
      pools: [{ name: 'web', members, healthCheck: { type: 'none' } }],
      listeners: [{ name: 'web', vip: vips[0]!.name, port, pool: 'web', ...listener }],
    })
  const vip = async () => (await read<ClusterOverview>('node1', '/status')).vips[0]!
  return { cluster, read, change, configure, vip }
}

wafTest('with the WAF saturated or killed, a route without it fails no request and the VIP stays', async (t) => {
  const { cluster, read, change, configure, vip } = await startSite(t)
  const routes = [{ name: 'plain', paths: ['/plain'], pool: 'web', waf: { enabled: false } }]
  await configure('node1', { processes: 1, maxQueuedRequests: 4 }, { routes, waf: { mode: 'block' } })
  await until('both nodes have an engine', async () => {
    const { ruleSets } = await read<WafStatusView>('node1', '/waf')
    return ruleSets.filter(({ state }) => state === 'ready').length === 2
  })
  await until('the attack is blocked', async () => (await statusOf(attack).catch(() => 0)) === 403)

  const { holder } = await vip()
  const other = holder === 'node1' ? 'node2' : 'node1'
  const event = await until(
    'the other node lists the event',
    async () => (await read<WafEventsView>(other, '/waf/events')).events[0],
  )
  t.like(event, { node: holder, path: '/post', action: 'blocked' })
  for (const { exclusion } of event.rules)
    await change(other, 'POST', '/waf/exclusions', { listener: 'web', exclusion })
  await until('the exclusions allow it', async () => (await statusOf(attack)) === 200)

  const haechi = async (...args: string[]): Promise<string> => {
    const { code, output } = await cluster.haechi(other, 'waf', ...args)
    t.is(code, 0, output)
    return output
  }
  t.regex(await haechi('status'), /\(installed\) +OWASP_CRS\S+ +\w+ +\d +(on|[\d.]+%)/)
  t.regex(
    await haechi('events', '--rule', '941100'),
    /blocked .* GET .*\/post \(score \d+\)\n( {2}.*\n)* {2}941100 arg:text: XSS/,
  )
  t.regex(await haechi('exclude', 'web', '--tag', 'attack-sqli', '--target', 'cookie:id'), /Exclusion added/)

  // The empty key makes the screen refer the request to the library.
  const body = JSON.stringify({ '': Array.from({ length: 900 }, () => 'some ordinary words '.repeat(6)) })
  const state = { isLoading: true, refused: 0 }
  // More than the two workers can hold, whichever gets the connections: each queues four, and has one at the engine.
  const load = Array.from({ length: 12 }, async () => {
    while (state.isLoading) {
      const response = await fetch(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
      }).catch(() => undefined)
      await response?.text().catch(() => '')
      if (response?.status === 503) state.refused++
    }
  })
  t.teardown(() => void (state.isLoading = false))
  await until('the WAF is saturated', async () => state.refused > 0)
  for (let round = 0; round < 3; round++) {
    const engines = await until(
      'an engine runs',
      async () => enginesBelow(process.pid).length > 0 && enginesBelow(process.pid),
    )
    for (let i = 0; i < 100; i++) {
      if (i === 50) for (const pid of enginesBelow(process.pid)) if (engines.includes(pid)) process.kill(pid, 'SIGKILL')
      t.is(await statusOf('/plain'), 200)
    }
    t.is((await vip()).holder, holder)
  }
  state.isLoading = false
  await Promise.all(load)
  await until('the WAF works again', async () => (await statusOf('/')) === 200)
  t.is((await vip()).holder, holder)
})

wafTest('the screen works through a failover, its setting, new rules, a rename and a removal', async (t) => {
  const { cluster, read, configure, vip } = await startSite(t)
  const upload = (id: string, name: string, word: string) =>
    until(`the upload of ${name}`, async () => {
      const rules = `SecRule ARGS:q "@streq ${word}" "id:1,phase:2,deny"\n`
      const { status } = await cluster.api(id, 'PUT', `/files/${name}`, rules, {
        'Content-Type': 'application/octet-stream',
      })
      return status < 300
    })
  const ruleSetOn = async (id: string) =>
    (await read<WafStatusView>(id, '/waf')).ruleSets.find(({ node }) => node === id)
  /** Sends enough new connections to reach both workers, and more clean requests than an engine's first samples. */
  const expectVerdicts = async (id: string, name: string, state: 'on' | 'off', [clean, refused]: readonly string[]) => {
    await until(`${name} is ready on ${id} with the screen ${state}`, async () => {
      const found = await ruleSetOn(id)
      return found?.name === name && found.state === 'ready' && found.screen?.state === state
    })
    const paths = Array.from({ length: 20 }, () => [`/?q=${clean}`, `/?q=${refused}`, attack]).flat()
    await until('the rules apply', async () => (await statusOf(paths[1]!)) === 403)
    t.deepEqual(
      await Promise.all(paths.map(statusOf)),
      paths.map((_, i) => (i % 3 === 0 ? 200 : 403)),
    )
    const screen = await until('the requests are counted', async () => {
      const counts = (await ruleSetOn(id))!.screen!
      return counts.screened + counts.referred >= paths.length && counts.screened >= (state === 'on' ? 20 : 0) && counts
    })
    t.like(screen, { state, screened: state === 'on' ? 20 : 0 })
  }

  const listener = { waf: { ruleSet: 'own', inspectionTimeout: '30s' } }
  await upload('node1', 'own', 'red')
  await configure('node1', {}, listener)
  const { holder } = await vip()
  const other = holder === 'node1' ? 'node2' : 'node1'
  await expectVerdicts(holder, 'own', 'on', ['blue', 'red'])
  await cluster.kill(holder)
  await expectVerdicts(other, 'own', 'on', ['blue', 'red'])
  for (const screen of [false, true]) {
    await configure(other, { screen }, listener)
    await expectVerdicts(other, 'own', screen ? 'on' : 'off', ['blue', 'red'])
  }

  // The screen has remembered that `blue` matches no rule.
  await upload(other, 'own', 'blue')
  await expectVerdicts(other, 'own', 'on', ['red', 'blue'])
  await upload(other, 'renamed', 'blue')
  await configure(other, {}, { name: 'shop', waf: { ...listener.waf, ruleSet: 'renamed' } })
  await expectVerdicts(other, 'renamed', 'on', ['red', 'blue'])
  await configure(other, {}, { name: 'shop' })
  await until('the attack passes', async () => (await statusOf(attack)) === 200)
  t.is(await ruleSetOn(other), undefined)
})

wafTest('a restarted node is no full standby, and gets no VIP back, until its WAF has loaded', async (t) => {
  const { cluster, configure, vip } = await startSite(t)
  await configure('node1', { processes: 1 }, { waf: {} }, { preferredNode: 'node2', preempt: true, preemptDelay: '1s' })
  await until('node2 holds the VIP', async () => (await vip()).holder === 'node2')
  await cluster.kill('node2')
  await until('node1 holds the VIP', async () => (await vip()).holder === 'node1')

  cluster.launch('node2')
  const [engine] = await until('its engine starts', async () => {
    const engines = enginesBelow(cluster.pid('node2'))
    return engines.length > 0 && engines
  })
  process.kill(engine!, 'SIGSTOP')
  const faultsOf = ({ nodes }: ClusterOverview) => nodes.find(({ id }) => id === 'node2')?.faults ?? []
  const loading = await cluster.until('node1', 'the status names the fault', (status) => faultsOf(status).length > 0)
  t.like(faultsOf(loading), [{ kind: 'listener', text: 'listener web: WAF: the rules are still loading' }])
  t.is(loading.state!.redundancy.state, 'lost')
  // Several times the preemption delay.
  for (const endMs = performance.now() + 5000; performance.now() < endMs;) {
    t.is((await vip()).holder, 'node1')
    t.is(await statusOf('/'), 200)
  }

  process.kill(engine!, 'SIGCONT')
  await until('the VIP returns', async () => (await vip()).holder === 'node2')
  await until('the attack is blocked', async () => (await statusOf(attack).catch(() => 0)) === 403)
})

/** Saves a script in a field, as a signed-in user. */
async function save(path: string, field: string, host: string = headers.host): Promise<number> {
  const own = { ...headers, host, cookie: 'session=1', 'content-type': 'application/json' }
  const body = JSON.stringify({ [field]: '<script>alert(1)</script>' })
  return (await fetchOnce(url + path, { method: 'POST', headers: own, body, timeoutMs: 30_000 })).status
}

/** Sends ordinary requests and a scanner's probes in turns. @returns a function that stops them */
function startScan(): () => Promise<void> {
  const state = { isRunning: true }
  const done = (async () => {
    while (state.isRunning) await Promise.allSettled([statusOf('/'), statusOf('/.env'), sleep(100)])
  })()
  return () => {
    state.isRunning = false
    return done
  }
}

wafTest('a review works through a failover, a restart and a scan, and its tuning can be changed', async (t) => {
  const { cluster, read, configure, vip } = await startSite(t)
  const waf = { mode: 'detect', inspectionTimeout: '30s' }
  const shop = { name: 'shop', hosts: [headers.host], pool: 'web' }
  const neighbour = { name: 'blog', hosts: ['blog.example'], pool: 'web', waf: { ...waf, mode: 'block' } }
  const setRoute = (id: string, route: object, failover: object = {}) =>
    configure(id, { processes: 1 }, { waf, routes: [route, neighbour] }, failover)
  const bothReady = (id: string) =>
    until('both nodes have an engine', async () => {
      const { ruleSets } = await read<WafStatusView>(id, '/waf')
      return ruleSets.filter(({ state }) => state === 'ready').length === 2
    })
  const reviewOn = (id: string, what: string, isMet: (view: WafReviewView) => boolean) =>
    until(what, async () => {
      const view = await read<WafReviewView>(id, `/waf/review?host=${headers.host}`)
      return isMet(view) && view
    })
  const withEvidence = ({ nodes }: WafReviewView): string[] =>
    nodes.filter(({ sinceEpochMs }) => sinceEpochMs !== null).map(({ node }) => node)
  /** Twelve connections reach both workers. */
  const ids = Array.from({ length: 12 }, (_, i) => i)
  const work = async (field: string): Promise<void> => {
    await until('the site responds', async () => (await statusOf('/')) === 200)
    for (const id of ids) t.deepEqual([await statusOf('/'), await save(`/notes/${id}`, field)], [200, 200])
  }
  const expectOpen = async (...open: string[]): Promise<void> => {
    for (const field of ['text', 'title', 'tag']) {
      const expected = open.includes(field) ? 200 : 403
      await until(`${field} gets ${expected}`, async () =>
        (await Promise.all(ids.map((id) => save(`/notes/9${id}`, field)))).every((status) => status === expected),
      )
      t.is(await save('/notes/1', field, 'blog.example'), 403)
    }
  }

  await setRoute('node1', shop)
  await bothReady('node1')
  const first = (await vip()).holder
  const second = first === 'node1' ? 'node2' : 'node1'
  await work('tag')
  const before = await reviewOn(second, 'the standby has all requests', (view) => view.proposals[0]?.requests === 12)
  t.deepEqual(withEvidence(before), [first])

  const failoverMs = Date.now()
  await cluster.kill(first)
  await work('text')
  const alone = await reviewOn(second, 'the new holder has evidence', (view) => view.proposals[0]?.requests === 12)
  t.deepEqual([withEvidence(alone), alone.missing], [[second], [first]])
  t.true(alone.nodes[0]!.sinceEpochMs! >= failoverMs)

  await cluster.start(first)
  await bothReady(second)
  const { output } = await cluster.haechi(second, 'waf', 'review', headers.host)
  for (const line of [`Evidence from ${first}: none`, `Evidence from ${second}: since 2`])
    t.true(output.includes(line), output)

  await setRoute(second, shop, { preferredNode: first, preempt: true, preemptDelay: '1s' })
  await until('the VIP returns', async () => (await vip()).holder === first)
  await work('title')
  const joined = await reviewOn(second, 'both nodes have evidence', (view) => view.proposals.length === 2)
  t.deepEqual(withEvidence(joined), ['node1', 'node2'])

  const stopScan = startScan()
  t.teardown(stopScan)
  await reviewOn(second, 'the scan is under way', (view) => (view.setAside[0]?.requests ?? 0) >= 100)
  const accepted = /--accept (\S+)/.exec((await cluster.haechi(second, 'waf', 'review', headers.host)).output)![1]!
  const applied = await cluster.haechi(
    second,
    'waf',
    'review',
    headers.host,
    '--accept',
    accepted,
    '--block',
    '--guard',
    '10s',
  )
  t.is(applied.code, 0, applied.output)
  t.log(applied.output)
  await stopScan()
  t.is(await statusOf('/.env'), 403)
  await expectOpen('text', 'title')
  await cluster.kill(first)
  await expectOpen('text', 'title')

  const stored = (await read<ConfigView>(second, '/config')).document.sites![0]!.waf!
  const tuned = { ...shop, waf: { ...stored, exclusions: [] } }
  const wafExclusions = [{ ...stored.exclusions[0], freeText: 'arg:json.tag' }]
  await setRoute(second, { ...tuned, wafExclusions })
  await expectOpen('tag')
  await setRoute(second, { ...tuned, name: 'store', wafExclusions })
  await reviewOn(second, 'the renamed route has no evidence', (view) => withEvidence(view).length === 0)
  await expectOpen('tag')
  await setRoute(second, { ...tuned, name: 'store', wafExclusions: undefined })
  await expectOpen()
})
