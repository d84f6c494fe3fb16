/**
 * `npm run load -- console [--listeners 500] [--members 2000] [--rounds 10] [--seconds 15] [--json FILE]
 * [--processor]`: a cluster with a large configuration, some traffic, and its console in a browser. How long a first
 * load, each page and each response of the API takes, how many frames a second the live views have, and whether the
 * hearts keep their beat meanwhile.
 *
 * Times are by the clock; beside them is the processor time of the thread that did the work. On a machine that does
 * something else, too, only that says something: with `--processor` it decides.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { chromium, type Browser, type CDPSession, type Page } from 'playwright-core'
import { build } from 'vite'
import type { ApplyResult, ClusterOverview, ConfigView, Pool } from '../../node/api/contract/types.ts'
import { largeDocument } from '../../webui/fixture/documents.ts'
import { DevCluster, fetchOnce, until, type Answer } from '../e2e/dev-cluster.ts'
import { finish, say, sleep } from './proxy.ts'

const { values } = parseArgs({
  options: {
    listeners: { type: 'string', default: '500' },
    members: { type: 'string', default: '2000' },
    rounds: { type: 'string', default: '10' },
    seconds: { type: 'string', default: '15' },
    json: { type: 'string' },
    processor: { type: 'boolean', default: false },
  },
})
const [listeners, members, rounds, seconds] = [values.listeners, values.members, values.rounds, values.seconds].map(
  Number,
) as [number, number, number, number]

const limits = { firstLoadMs: 1500, pageP95Ms: 300, apiP99Ms: 100, framesPerSecond: 30 } as const
const firstLoads = 15
const vip = '127.0.0.94'
const memberPorts = [21_471, 21_472, 21_473, 21_474]
const firstPort = 23_000
/** The pause between changes, like that of a fast script. */
const changeGapMs = 300
const password = 'a password for the load test'

const pages = [
  '/',
  '/topology',
  '/alarms',
  '/sessions',
  '/drills',
  '/vips',
  '/vips/main',
  '/listeners',
  '/listeners/web-001',
  '/pools',
  '/pools/service-001',
  '/certificates',
  '/configuration',
  '/revisions',
  '/revisions/2',
  '/nodes',
  '/users',
  '/audit',
]
const livePages = ['/', '/topology', '/topology?focus=listener%2Fweb-001', '/listeners', '/pools']

interface Figure {
  readonly what: string
  /** Milliseconds by the clock. */
  readonly p50: number
  readonly p95: number
  readonly p99: number
  readonly max: number
  /** Milliseconds of processor time each, of the thread that did the work. */
  readonly processor: number
}

function figure(what: string, times: readonly number[], processor: number): Figure {
  const sorted = times.toSorted((a, b) => a - b)
  const at = (share: number): number => sorted[Math.ceil(sorted.length * share) - 1]!
  return { what, p50: at(0.5), p95: at(0.95), p99: at(0.99), max: sorted.at(-1)!, processor }
}

const ms = (value: number): string => value.toFixed(value < 10 ? 1 : 0).padStart(6)
const line = ({ what, p50, p95, p99, max, processor }: Figure): string =>
  `  ${what.padEnd(44)} p50 ${ms(p50)}  p95 ${ms(p95)}  p99 ${ms(p99)}  max ${ms(max)}  processor ${ms(processor)} ms`

/** What the main thread of a process has used of the processors, milliseconds. */
const threadMs = (pid: number): number =>
  Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6

/** `revision`: the newest, which is the large document. */
async function measureApi(cluster: DevCluster, revision: number): Promise<Figure[]> {
  const pid = cluster.childPid('node1')
  const document = JSON.stringify((await cluster.api<ConfigView>('node1', 'GET', '/config')).body.document)
  const requests: readonly (readonly [method: string, path: string, body?: string])[] = [
    ['GET', '/status'],
    ['GET', '/config'],
    ['GET', '/nodes'],
    ['GET', '/listeners'],
    ['GET', '/pools'],
    ['GET', '/pools/service-001'],
    ['GET', '/config/revisions?limit=50'],
    ['GET', `/config/revisions/${revision}`],
    ['GET', `/config/revisions/${revision}/diff?against=${revision - 1}`],
    ['GET', '/audit?limit=50'],
    ['GET', '/alarms'],
    ['GET', '/certificates'],
    ['GET', '/history?series=cluster&range=1h'],
    ['GET', '/sessions?limit=50'],
    ['GET', '/drills'],
    ['POST', '/config/validate', document],
  ]
  const background = await idleShare(pid)
  const measured = async (what: string, count: number, request: () => Promise<Answer>, gapMs = 0): Promise<Figure> => {
    const times: number[] = []
    const [startedMs, usedMs] = [performance.now(), threadMs(pid)]
    for (let n = 0; n < count; n++) {
      if (gapMs > 0) await sleep(gapMs)
      const beganMs = performance.now()
      const { status, body } = await request()
      times.push(performance.now() - beganMs)
      if (status !== 200) throw new Error(`${what}: ${status} ${body.slice(0, 300)}`)
    }
    const processor = (threadMs(pid) - usedMs - background * (performance.now() - startedMs)) / count
    return figure(what, times, Math.max(0, processor))
  }
  const found: Figure[] = []
  for (const [method, path, body] of requests)
    found.push(await measured(`${method} ${path}`, rounds * 15, () => ask(cluster, method, path, body)))
  // Each a revision of its own.
  const { body: pool } = await cluster.api<Pool>('node1', 'GET', '/pools/service-002')
  let newest = revision
  const change = async (): Promise<Answer> => {
    const changed = { ...pool, retries: (newest % 2) + 3 }
    const answer = await ask(cluster, 'PUT', '/pools/service-002', JSON.stringify(changed), newest)
    newest = (JSON.parse(answer.body) as ApplyResult).revision
    return answer
  }
  found.push(await measured('PUT /pools/service-002 (a change)', rounds * 10, change, changeGapMs))
  // Without a pause, each change waits for the work of the previous one, since all nodes share these CPUs.
  console.log(line(await measured('  the same, without pauses', rounds * 2, change)))
  return found
}

/** Over the node's own socket, as its administrator. `ifMatch`: revision that a change is made against. */
function ask(cluster: DevCluster, method: string, path: string, body?: string, ifMatch?: number): Promise<Answer> {
  return fetchOnce(`http://localhost/api/v1${path}`, {
    method,
    headers: {
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(ifMatch === undefined ? {} : { 'if-match': `"${ifMatch}"` }),
    },
    socketPath: join(cluster.directory, 'node1/api.sock'),
    timeoutMs: 60_000,
    ...(body === undefined ? {} : { body }),
  })
}

/** The main thread's CPU share while there are no requests. */
async function idleShare(pid: number): Promise<number> {
  const [startedMs, usedMs] = [performance.now(), threadMs(pid)]
  await sleep(5000)
  return (threadMs(pid) - usedMs) / (performance.now() - startedMs)
}

/** Processor time of the page's main thread so far, milliseconds. */
async function pageMs(session: CDPSession): Promise<number> {
  const { metrics } = await session.send('Performance.getMetrics')
  return (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? 0) * 1000
}

interface Window {
  readonly history: { pushState(state: null, title: string, path: string): void }
  readonly document: { querySelector(selector: string): unknown }
  requestAnimationFrame(callback: (now: number) => void): void
}

/**
 * Opens a page of the console that is open already, and waits until it is drawn and nothing is loading; milliseconds.
 */
function visit(page: Page, path: string): Promise<number> {
  return page.evaluate(async (to) => {
    const { history, document, requestAnimationFrame } = globalThis as unknown as Window
    const frame = (): Promise<number> => new Promise((resolve) => requestAnimationFrame.call(globalThis, resolve))
    const beganMs = performance.now()
    history.pushState(null, '', to)
    do await frame()
    while (
      document.querySelector('[aria-busy=true], [data-loading=true]') !== null ||
      document.querySelector('h1') === null
    )
    await frame()
    return performance.now() - beganMs
  }, path)
}

async function measurePages(page: Page, session: CDPSession): Promise<Figure[]> {
  // Visit each page once first, to load its code.
  for (const path of pages) await visit(page, path)
  const times = new Map(pages.map((path) => [path, { wall: [] as number[], processor: 0 }]))
  for (let round = 0; round < rounds; round++) {
    for (const path of pages) {
      const known = times.get(path)!
      const usedMs = await pageMs(session)
      known.wall.push(await visit(page, path))
      known.processor += (await pageMs(session)) - usedMs
    }
  }
  return [...times].map(([path, { wall, processor }]) => figure(path, wall, processor / rounds))
}

interface Frames {
  readonly path: string
  /** Frames per second: the minimum and the mean. */
  readonly least: number
  readonly average: number
  /** Milliseconds of processor time in a second. */
  readonly processor: number
  /** The longest task, in CPU milliseconds. More than 33 delays a frame. */
  readonly longest: number
}

async function measureFrames(browser: Browser, page: Page, session: CDPSession, path: string): Promise<Frames> {
  await visit(page, path)
  await browser.startTracing(page, { categories: ['toplevel', 'disabled-by-default-devtools.timeline'] })
  const usedMs = await pageMs(session)
  const frames = await page.evaluate(async (forMs) => {
    const { requestAnimationFrame } = globalThis as unknown as Window
    const beganMs = performance.now()
    const bySecond: number[] = Array.from({ length: Math.floor(forMs / 1000) }, () => 0)
    for (;;) {
      await new Promise<number>((resolve) => requestAnimationFrame.call(globalThis, resolve))
      const second = Math.floor((performance.now() - beganMs) / 1000)
      if (second >= bySecond.length) return bySecond
      bySecond[second]!++
    }
  }, seconds * 1000)
  const processor = ((await pageMs(session)) - usedMs) / seconds
  return {
    path,
    least: Math.min(...frames),
    average: frames.reduce((a, b) => a + b, 0) / frames.length,
    processor,
    longest: longestTaskMs(await browser.stopTracing()),
  }
}

interface TraceEvent {
  readonly name: string
  readonly pid: number
  readonly tid: number
  readonly tdur?: number
  readonly args?: { readonly name?: string }
}

/** The longest task on the renderers' main threads. */
function longestTaskMs(trace: Buffer): number {
  const { traceEvents } = JSON.parse(trace.toString()) as { traceEvents: readonly TraceEvent[] }
  const mains = new Set(
    traceEvents
      .filter(({ name, args }) => name === 'thread_name' && args?.name === 'CrRendererMain')
      .map(({ pid, tid }) => `${pid}/${tid}`),
  )
  return traceEvents.reduce(
    (longest, { name, pid, tid, tdur }) =>
      name.endsWith('RunTask') && mains.has(`${pid}/${tid}`) ? Math.max(longest, (tdur ?? 0) / 1000) : longest,
    0,
  )
}

/** The time from navigation to a usable page with an empty cache, for the sign-in form and for the live overview. */
async function measureFirstLoads(browser: Browser, url: string): Promise<Figure[]> {
  const signedIn = await browser.newContext({ locale: 'en-GB', viewport: { width: 1440, height: 900 } })
  const page = await signedIn.newPage()
  await page.goto(url)
  await signInAt(page)
  const storageState = await page.context().storageState()
  await page.context().close()
  const figures: Figure[] = []
  for (const [what, state] of [
    ['the sign-in form', undefined],
    ['the overview, live', storageState],
  ] as const) {
    const times: number[] = []
    let processor = 0
    for (let n = 0; n < firstLoads; n++) {
      const context = await browser.newContext({
        locale: 'en-GB',
        viewport: { width: 1440, height: 900 },
        ...(state === undefined ? {} : { storageState: state }),
      })
      const one = await context.newPage()
      const session = await context.newCDPSession(one)
      await session.send('Performance.enable', { timeDomain: 'threadTicks' })
      const beganMs = performance.now()
      await one.goto(url, { waitUntil: 'commit' })
      await (
        state === undefined
          ? one.locator('input[autocomplete=username]')
          : one.getByTestId('connection').and(one.locator('[data-phase=live]'))
      ).waitFor()
      times.push(performance.now() - beganMs)
      processor += (await pageMs(session)) / firstLoads
      await context.close()
    }
    figures.push(figure(what, times, processor))
  }
  return figures
}

async function signInAt(page: Page): Promise<void> {
  await page.locator('input[autocomplete=username]').fill('load')
  await page.locator('input[autocomplete=current-password]').fill(password)
  await page.getByTestId('sign-in').click()
  await page.getByTestId('connection').and(page.locator('[data-phase=live]')).waitFor()
}

const faults: string[] = []
function judge(one: Figure, share: 'p95' | 'p99', limitMs: number): void {
  const [name, value] = values.processor ? ['processor time', one.processor] : [share, one[share]]
  if (value > limitMs) faults.push(`${one.what}: ${name} ${value.toFixed(0)} ms (wanted ${limitMs})`)
}
say('the console is built')
await build({ configFile: join(import.meta.dirname, '../../webui/vite.config.ts'), logLevel: 'error' })
const servers = memberPorts.map((port) =>
  createServer((_request, response) => response.end('ok\n')).listen(port, '127.0.0.1'),
)
const cluster = new DevCluster({ vip: `${vip}:22998`, basePort: 17_400, workers: 1 })
let browser: Browser | undefined
let asking = true
try {
  await cluster.ready()
  await cluster.api('node1', 'PUT', '/users/load', { role: 'administrator', password, mustChangePassword: false })
  browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  })
  say('first loads of the console, with an empty cache, until it can be used')
  const first = await measureFirstLoads(browser, `${cluster.consoleUrl(1)}/`)
  for (const one of first) {
    console.log(line(one))
    judge(one, 'p95', limits.firstLoadMs)
  }

  const document = largeDocument({ listeners, members }, vip, '127.0.0.1', memberPorts, firstPort)
  const beganMs = performance.now()
  const { revision: empty } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const applied = await ask(cluster, 'PUT', '/config?comment=large&accept=all', JSON.stringify(document), empty)
  if (applied.status !== 200)
    throw new Error(`the document was not taken: ${applied.status} ${applied.body.slice(0, 500)}`)
  const { revision } = JSON.parse(applied.body) as ApplyResult
  const status = async (): Promise<ClusterOverview> =>
    (await cluster.api<ClusterOverview>('node1', 'GET', '/status')).body
  await until(
    'it is active on both nodes',
    async () =>
      (await status()).nodes.every(({ role, report }) => role === 'witness' || report?.revisionInForce === revision),
    120_000,
  )
  say(
    `${listeners} listeners and ${members} members active after ${((performance.now() - beganMs) / 1000).toFixed(1)} s`,
  )

  const traffic = (async () => {
    for (let n = 0; asking; n++) {
      await fetchOnce(`http://${vip}:${firstPort + ((n * 7) % listeners)}/`, { timeoutMs: 2000 }).catch(() => undefined)
      await sleep(10)
    }
  })()
  const before = await status()

  say('the API, one request after the other')
  const api = await measureApi(cluster, revision)
  for (const one of api) {
    console.log(line(one))
    judge(one, 'p99', limits.apiP99Ms)
  }

  const page = await browser.newPage({ locale: 'en-GB', viewport: { width: 1440, height: 900 } })
  page.setDefaultTimeout(60_000)
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable', { timeDomain: 'threadTicks' })
  await page.goto(`${cluster.consoleUrl(1)}/`)
  await signInAt(page)

  say('pages of the open console, from the click until they are drawn')
  const visited = await measurePages(page, session)
  for (const one of visited) {
    console.log(line(one))
    judge(one, 'p95', limits.pageP95Ms)
  }

  say('live views')
  const frames: Frames[] = []
  for (const path of livePages) {
    const one = await measureFrames(browser, page, session, path)
    frames.push(one)
    console.log(
      `  ${path.padEnd(44)} ${one.average.toFixed(0)} frames/s, ${one.least} in the worst second; processor ${one.processor.toFixed(0)} ms a second, ${one.longest.toFixed(0)} ms at a time at most`,
    )
    const most = 1000 / limits.framesPerSecond
    if (values.processor) {
      if (one.longest > most)
        faults.push(
          `${path}: ${one.longest.toFixed(0)} ms of work at a time (wanted ${most.toFixed(0)}, for ${limits.framesPerSecond} frames a second)`,
        )
    } else if (one.least < limits.framesPerSecond)
      faults.push(`${path}: ${one.least} frames in a second (wanted ${limits.framesPerSecond})`)
  }

  asking = false
  await traffic
  const after = await status()
  const gaps = after.nodes.flatMap(({ id, report }) =>
    report === null ? [] : [`${id} ${(report.heartLoopGapMaxMs ?? 0).toFixed(0)} ms`],
  )
  say(`hearts: term ${before.term} before, ${after.term} after; longest gap of the last minute: ${gaps.join(', ')}`)
  if (after.term !== before.term) faults.push(`${after.term - before.term} elections`)
  if (after.vips[0]?.sinceEpochMs !== before.vips[0]?.sinceEpochMs) faults.push('the VIP changed its holder')
  say(
    `load of the machine: ${loadavg()
      .map((load) => load.toFixed(1))
      .join(', ')}`,
  )
  if (values.json !== undefined)
    writeFileSync(
      values.json,
      `${JSON.stringify({ kind: 'haechi-load-console', at: new Date().toISOString(), listeners, members, load: loadavg(), first, api, pages: visited, frames, gaps, faults }, null, 2)}\n`,
    )
} finally {
  asking = false
  await browser?.close()
  await cluster.destroy()
  for (const server of servers) {
    server.close()
    server.closeAllConnections()
  }
}
finish(faults)
