/**
 * A newcomer's path in a real browser: one new node, the one-time password, and from there by the console alone to two
 * more machines, a VIP, two servers and an answered request. The commands that the console shows are run as they are.
 *
 * With HAECHI_PICTURES=1 it goes at the pace of a person who reads every text and types, prints the time of each step
 * (and how much of it was the person's), and makes the pictures of docs/guides/quickstart.md.
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import type { Locator, Page } from 'playwright-core'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, screenshot, whyNoBrowser } from './browser.ts'
import { fetchOnce, processesWith, until } from './dev-cluster.ts'
import { freePort } from '../../testing/ports.ts'
import { demand } from '../../testing/demands.ts'
import { defaultWorkers, timingEnvironment } from '../lab/node-defaults.ts'

demand('whole-core')

const root = join(import.meta.dirname, '..', '..')
const isPaced = process.env.HAECHI_PICTURES === '1'

/**
 * Words a minute in silent reading (Brysbaert 2019), pointing and clicking, and a keystroke (Card, Moran and Newell
 * 1980); milliseconds.
 */
const wordsPerMinute = 238
const pointMs = 1300
const keystrokeMs = 200

/** Machines of this test; they use the same ports. */
const machines = { node1: '127.40.0.1', node2: '127.40.0.2', witness: '127.40.0.3' }
const vip = '127.40.0.100'

function startServer(text: string): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((_request, response) => response.end(text))
  return new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve({ server, port: (server.address() as AddressInfo).port })),
  )
}

/** The `haechi` command; resolves to what it printed. */
async function haechi(words: readonly string[]): Promise<string> {
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', join(root, 'node/cli/main.ts'), ...words],
    { stdio: ['ignore', 'pipe', 'pipe'] },
  )
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()))
  const code = await new Promise((resolve) => child.once('close', resolve))
  if (code !== 0) throw new Error(`haechi ${words[0]} ended with ${String(code)}: ${output}`)
  return output
}

/** A node or witness, which ends with this process. */
function run(words: readonly string[]): ChildProcess {
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', join(root, 'node/cli/main.ts'), ...words, '--stop-on-stdin-end'],
    {
      stdio: ['pipe', 'ignore', process.env.HAECHI_VERBOSE === undefined ? 'ignore' : 'inherit'],
      env: { ...process.env, ...timingEnvironment() },
    },
  )
  return child
}

const withBrowser = skipIf(test.serial, whyNoBrowser())
withBrowser('the console alone turns a new node into a cluster that serves traffic', async (t) => {
  t.timeout(isPaced ? 1_200_000 : 600_000)
  const directory = mkdtempSync(join(tmpdir(), 'haechi-setup-'))
  const pictures = join(root, 'docs', 'pictures')
  if (isPaced) mkdirSync(pictures, { recursive: true })
  const [clusterPort, apiPort, servicePort] = [await freePort(), await freePort(), await freePort()]
  const servers = await Promise.all([startServer('from one\n'), startServer('from two\n')])
  const processes: ChildProcess[] = []
  const browser = await launchBrowser()
  const times: string[] = []
  let since = { atMs: 0, personMs: 0 }
  /** Records a step's duration, and the simulated user's share of it. */
  const step = (name: string, from = since): void => {
    const now = { atMs: performance.now(), personMs }
    if (name !== '')
      times.push(
        `${name} ${((now.atMs - from.atMs) / 1000).toFixed(0)} s (${((now.personMs - from.personMs) / 1000).toFixed(0)} s)`,
      )
    since = now
  }
  try {
    const first = JSON.parse(
      await haechi([
        'init',
        '--json',
        '--dir',
        join(directory, 'node1'),
        '--name',
        'node1',
        '--address',
        `${machines.node1}:${clusterPort}`,
        '--api',
        `${machines.node1}:${apiPort}`,
      ]),
    ) as { password: string }
    processes.push(run(['start', '--dir', join(directory, 'node1'), '--workers', String(defaultWorkers)]))
    const consoleUrl = `http://${machines.node1}:${apiPort}`
    await until(
      'the console is there',
      async () => (await fetchOnce(`${consoleUrl}/api/v1/health`, { timeoutMs: 500 })).status === 200,
      180_000,
    )

    const page = await browser.newPage({
      locale: 'en-GB',
      viewport: { width: 1040, height: 680 },
      reducedMotion: 'reduce',
    })
    page.setDefaultTimeout(60_000)
    const errors: string[] = []
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
    page.on('pageerror', (error) => errors.push(String(error)))
    const { read, click, type, paste } = person(page)
    const shot = async (name: string, isForDocuments = isPaced): Promise<void> => {
      await screenshot(page, `setup-real-${name}`)
      if (isForDocuments) await page.screenshot({ path: join(pictures, `setup-${name}.png`) })
    }
    const panel = page.getByTestId('setup-panel')
    const next = () => click(page.getByTestId('setup-next').and(page.locator(':enabled')))

    // Sign in, choose a password; an empty cluster leads to the setup by itself.
    step('')
    const started = since
    await page.goto(consoleUrl)
    await read(page.locator('main'))
    await type(page.locator('input[autocomplete=username]'), 'admin')
    await paste(page.locator('input[autocomplete=current-password]'), first.password)
    await click(page.getByTestId('sign-in'))
    await page.getByRole('heading', { name: 'Choose your password' }).waitFor()
    await read(page.locator('main'))
    await paste(page.getByLabel('Current password'), first.password)
    await type(page.getByLabel('New password', { exact: true }), 'a password of my own')
    await type(page.getByLabel('Confirm new password'), 'a password of my own')
    await click(page.getByTestId('change-password'))
    await page.waitForURL('**/setup')
    step('password')

    // Join two more machines with the commands that the console shows.
    await page.getByTestId('setup-standing').and(page.locator('[data-standing=single]')).waitFor()
    await read(panel)
    for (const role of ['node', 'witness'] as const) {
      const name = role === 'node' ? 'node2' : 'witness'
      await click(page.getByTestId(`invite-${role}`))
      await read(page.getByRole('dialog'))
      await type(page.getByTestId('node-name'), name)
      await type(page.getByTestId('node-address'), machines[name])
      await click(page.getByTestId('create-token'))
      await page.getByTestId('join-token').waitFor()
      const commands = await page.getByTestId('join-token').locator('code').allInnerTexts()
      t.is(commands.length, 2)
      const [joining, starting] = commands.map((text) =>
        text.trim().replaceAll('/var/lib/haechi', join(directory, name)).split(/\s+/).slice(1),
      )
      t.like(joining, { 0: 'node', 1: 'join' })
      await read(page.getByRole('dialog').locator('p'))
      await haechi(joining!)
      processes.push(run(starting!))
      await page.getByTestId('joining').and(page.locator('[data-joined=true]')).waitFor({ timeout: 180_000 })
      if (role === 'node') {
        // The token is already used, but a screenshot should still show no secret.
        await page
          .getByTestId('join-token')
          .locator('code')
          .first()
          .evaluate(
            (code: { textContent: string }) =>
              (code.textContent = code.textContent.replace(/haechi1\.\S+/, 'haechi1.eyJj…')),
          )
        await shot('join')
      }
      await click(page.getByTestId('join-token').getByRole('button', { name: 'Close' }))
    }
    await page.getByTestId('setup-standing').and(page.locator('[data-standing=whole]')).waitFor()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await shot('cluster')
    await next()
    step('machines')

    // An address that a machine has is refused with the reason; a free one is taken.
    await read(panel)
    const check = page.getByTestId('setup-address-check')
    await page.getByTestId('setup-address').fill(machines.node2)
    await check.getByText('This address belongs to node2.').waitFor()
    await page.getByTestId('setup-address').fill('')
    await type(page.getByTestId('setup-address'), `${vip}/32`)
    await check.and(page.locator('[data-obstacle=""]')).waitFor()
    await shot('address')
    await next()
    step('address')

    await read(panel)
    const nobody = await freePort()
    await page.getByTestId('setup-server').fill(`127.0.0.1:${nobody}`)
    await page.getByTestId('setup-server').press('Enter')
    const dead = page.locator(`[data-row="127.0.0.1:${nobody}"]`)
    await dead.getByText('nothing listens on this port').waitFor()
    await dead.getByRole('button').click()
    for (const { port } of servers) {
      await type(page.getByTestId('setup-server'), `127.0.0.1:${port}`)
      await click(page.getByTestId('setup-add-server'))
      await page.locator(`[data-row="127.0.0.1:${port}"][data-ok=true]`).waitFor()
    }
    await shot('servers')
    await next()
    step('servers')

    // What was entered outlives a reload, and leaving the page.
    await page.goto(`${consoleUrl}/`)
    await page.getByTestId('go-to-setup').click()
    await read(panel)
    await page.getByTestId('setup-port').fill('')
    await type(page.getByTestId('setup-port'), String(servicePort))
    await panel.getByText(`http://${vip}:${servicePort}/`).waitFor()
    await next()
    step('port')

    await panel.getByTestId('changes').waitFor()
    await read(panel)
    await shot('review')
    const before = (
      await fetchOnce('http://localhost/api/v1/config', { socketPath: join(directory, 'node1', 'api.sock') })
    ).headers.etag
    t.is(before, '"1"', 'nothing was applied before the review')
    await click(panel.getByTestId('apply').and(page.locator(':enabled')))
    await page.getByTestId('setup-result').and(page.locator('[data-result=ok]')).waitFor({ timeout: 60_000 })
    const rows = page.getByTestId('setup-answers').locator('tbody tr')
    // Each worker has its own round robin, so consecutive connections may reach the same server.
    await until('both servers have answered', async () => {
      await click(page.getByTestId('setup-again').and(page.locator(':enabled')))
      await rows.nth(1).waitFor()
      const answered = await rows.allInnerTexts()
      return new Set(answered.map((row) => /200\s+(web\/web-\d)/.exec(row)?.[1])).size === 2
    })
    await shot('test')
    step('apply and test')
    step('together', started)

    const bodies = new Set<string>()
    await until(
      'both servers answer at the VIP',
      async () => bodies.add((await fetchOnce(`http://${vip}:${servicePort}/`)).body).size === 2,
    )
    t.deepEqual([...bodies].toSorted(), ['from one\n', 'from two\n'])
    await click(page.getByTestId('setup-finish'))
    await page.getByTestId('pools').getByText('2 of 2 up').waitFor()
    await shot('overview', false)

    // "Try" beside a member of the pool.
    await page.goto(`${consoleUrl}/pools/web`)
    await page.getByTestId('try-web-1').click()
    await page
      .getByTestId('tried-web-1')
      .getByText(/^200 in \d+ ms, from node1$/)
      .waitFor()
    t.deepEqual(errors, [])
    t.log(times.join(' · '))
  } finally {
    await browser.close()
    for (const { server } of servers) {
      server.close()
      server.closeAllConnections()
    }
    const ends = processes.map(
      (child) =>
        new Promise<void>((resolve) => {
          if (child.exitCode !== null || child.signalCode !== null) return resolve()
          child.once('exit', () => resolve())
          child.stdin?.end()
        }),
    )
    await Promise.race([Promise.all(ends), delay(15_000, undefined, { ref: false })])
    for (const pid of processesWith(directory)) {
      try {
        process.kill(pid, 'SIGKILL')
      } catch {
        // The process has already exited.
      }
    }
    rmSync(directory, { recursive: true, force: true })
  }
})

/** The simulated user's time so far. */
let personMs = 0

/** Reads, points and types: as fast as the browser can, or as a person does. */
function person(page: Page) {
  const take = async (ms: number): Promise<void> => {
    if (!isPaced) return
    personMs += ms
    await page.waitForTimeout(ms)
  }
  return {
    read: async (what: Locator): Promise<void> => {
      if (!isPaced) return
      const words = (await what.allInnerTexts()).join(' ').split(/\s+/).length
      await take((words / wordsPerMinute) * 60_000)
    },
    click: async (what: Locator): Promise<void> => {
      await take(pointMs)
      await what.click()
    },
    /** Pastes text instead of typing it. */
    paste: async (where: Locator, text: string): Promise<void> => {
      await take(pointMs + 2 * keystrokeMs)
      await where.fill(text)
    },
    type: async (where: Locator, text: string): Promise<void> => {
      if (!isPaced) return where.fill(text)
      await take(pointMs)
      personMs += text.length * keystrokeMs
      await where.pressSequentially(text, { delay: keystrokeMs })
    },
  }
}
