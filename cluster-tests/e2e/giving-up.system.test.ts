/**
 * A degraded holder hands over its VIP. Clients have a separate network, so the nodes keep reaching each other and no
 * heartbeat timeout can cause the move. Needs root.
 */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import anyTest, { type TestFn } from 'ava'
import { describe, seedDocument } from '../lab/cluster.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'
import { runCommand } from '../lab/network.ts'
import { namespaceOf } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'
import { inside } from '../../testing/namespaces.ts'

demand('real-timing')

const test = anyTest as TestFn
const reason = whyNoRoot() || whyNoPrograms('ip', 'nft', 'ping')
const onLab = skipIf(test.serial, reason)
const name = `g${randomBytes(4).toString('hex')}`
const vip = '10.78.0.100'
let lab: Lab

/** Runs `ip` with the lines of a script, in a namespace of the lab. */
async function ip(host: string, lines: readonly string[]): Promise<void> {
  const { code, stderr } = await runCommand(['ip', '-n', namespaceOf(name, host), '-batch', '-'], {
    input: `${lines.join('\n')}\n`,
  })
  if (code !== 0) throw new Error(`${host}: ${stderr}`)
}

/** The clients' network: a second bridge, with a cable `clients` to each node and to the client. */
async function addClientNetwork(): Promise<void> {
  await ip('bridge', ['link add br1 type bridge stp_state 0 mcast_snooping 0', 'link set br1 up'])
  for (const [i, host] of ['node1', 'node2', 'client'].entries()) {
    await ip('bridge', [
      `link add c-${host} type veth peer name clients netns ${namespaceOf(name, host)}`,
      `link set c-${host} master br1 up`,
    ])
    await ip(host, [`address add 10.78.0.${i + 1}/24 dev clients`, 'link set clients up'])
  }
}

const plug = (host: string, plugged: boolean): Promise<void> =>
  ip('bridge', [`link set c-${host} ${plugged ? 'up' : 'down'}`])

function documentWith(failover: Record<string, unknown> = {}): Record<string, unknown> {
  return {
    ...seedDocument(lab),
    vips: [{ name: 'front', address: vip, prefixLength: 24 }],
    listeners: [{ name: 'http', vip: 'front', port: 8080, pool: 'web' }],
    failover,
  }
}

async function status(node = 'node1'): Promise<ClusterOverview> {
  return lab.node(node).get<ClusterOverview>('/status')
}

const held = (holder: string): Promise<true> =>
  waitFor(
    `${holder} holds the VIP`,
    async () => {
      const view = (await status()).vips[0]
      return view?.holder === holder ? true : describe(view)
    },
    { timeoutMs: 30_000 },
  )

/** The longest gap between the client's ping replies while `during` runs, in milliseconds. */
async function longestSilence(during: () => Promise<unknown>): Promise<number> {
  const ping = lab.host('client').spawn(['ping', '-n', '-i', '0.005', '-W', '1', vip])
  const answers: number[] = []
  ping.stdout?.on('data', (data: Buffer) => data.includes('bytes from') && answers.push(performance.now()))
  const closed = new Promise((resolve) => ping.once('close', resolve))
  try {
    await waitFor('the VIP answers', () => (answers.length > 20 ? true : 'not yet'), { timeoutMs: 10_000, everyMs: 5 })
    await during()
    const count = answers.length
    await waitFor('it goes on answering', () => (answers.length > count + 20 ? true : 'not yet'), {
      timeoutMs: 10_000,
      everyMs: 5,
    })
  } finally {
    ping.kill('SIGINT')
    await closed
  }
  return Math.max(...answers.slice(1).map((atMs, i) => atMs - answers[i]!))
}

const logOf = (host: string): string => readFileSync(lab.logFile(host), 'utf8')

test.before(async (t) => {
  if (reason !== '') return
  t.timeout(120_000)
  lab = await createLab({ name })
  await addClientNetwork()
  await lab.startCluster({ document: documentWith() })
})
test.after.always(async () => {
  if (reason === '') await openLab({ name }).destroy()
})

onLab('a holder whose link goes down hands over without waiting for a heartbeat timeout', async (t) => {
  t.timeout(120_000)
  for (let round = 0; round < 2; round++) {
    const { holder, term } = await lab.waitHealthy()
    const other = holder === 'node1' ? 'node2' : 'node1'
    const silentMs = await longestSilence(async () => {
      await plug(holder, false)
      await held(other)
    })
    t.log(`${Math.round(silentMs)} ms without an answer`)
    t.regex(
      logOf(holder),
      new RegExp(`handing leadership over to ${other}: VIP front cannot be held here \\(interface clients is down\\)`),
    )
    t.is((await status(other)).term, term + 1)
    await plug(holder, true)
  }
  await lab.waitHealthy()
})

onLab('both links are down: leadership stays where it is, and goes to the first whose link is back', async (t) => {
  t.timeout(120_000)
  const { holder, term } = await lab.waitHealthy()
  const other = holder === 'node1' ? 'node2' : 'node1'
  await plug(other, false)
  await waitFor(
    'the standby says so',
    async () => /interface clients is down/.test(describe((await status(holder)).vips)) || 'not yet',
    { timeoutMs: 10_000 },
  )
  await plug(holder, false)
  await waitFor('nobody holds it', async () => (await status()).vips[0]?.holder === '' || 'still held', {
    timeoutMs: 10_000,
  })
  // Wait for several rounds of status reports between the hearts.
  const { atEpochMs } = await status()
  await waitFor('two seconds pass', async () => (await status()).atEpochMs > atEpochMs + 2000 || 'not yet', {
    timeoutMs: 10_000,
  })
  t.is((await status()).term, term)
  await plug(other, true)
  await held(other)
  t.is((await status()).term, term + 1)
  await plug(holder, true)
  await lab.waitHealthy()
})

onLab('a holder that alone cannot reach the members hands over its VIP, unless configured to stay', async (t) => {
  t.timeout(180_000)
  const backends = ['backend1', 'backend2', 'backend3']
  const isCut = async (holder: string): Promise<void> => {
    await lab.host(holder).cutFrom(backends)
    await waitFor(
      'it says so',
      async () => /unreachable from this node/.test(JSON.stringify((await status(holder)).nodes)) || 'not yet',
      { timeoutMs: 60_000 },
    )
  }
  const { holder, term } = await lab.waitHealthy()
  const other = holder === 'node1' ? 'node2' : 'node1'
  await isCut(holder)
  await held(other)
  t.regex(logOf(holder), /handing leadership over to node\d: pool web is unreachable from this node/)
  t.is((await status()).term, term + 1)
  await lab.host(holder).heal()
  await lab.waitHealthy()

  await lab.cluster.apply(documentWith({ membersOutOfReach: 'stay' }), lab.node('node1'))
  await lab.waitHealthy()
  await isCut(other)
  // Wait longer than the status report takes to reach the heart.
  const { atEpochMs } = await status()
  await waitFor('two seconds pass', async () => (await status()).atEpochMs > atEpochMs + 2000 || 'not yet', {
    timeoutMs: 10_000,
  })
  t.is((await status()).term, term + 1)
  await lab.host(other).heal()
  await lab.cluster.apply(documentWith(), lab.node('node1'))
  await lab.waitHealthy()
})

onLab('a VIP without `interface` is served even if the nodes started before their network', async (t) => {
  t.timeout(120_000)
  await lab.waitHealthy()
  const nodes = ['node1', 'node2'].map((host) => lab.node(host))
  for (const host of ['node1', 'node2']) await ip(host, ['link set clients down', 'address flush dev clients'])
  await Promise.all(nodes.map((node) => node.stop()))
  await Promise.all(nodes.map((node) => node.start()))
  await waitFor(
    'they say that there is no network',
    async () => /no interface of this node has a subnet/.test(JSON.stringify(await status())) || 'not yet',
    { timeoutMs: 30_000 },
  )
  for (const [i, host] of ['node1', 'node2'].entries())
    await ip(host, ['link set clients up', `address add 10.78.0.${i + 1}/24 dev clients`])
  await lab.waitHealthy()
  t.not((await status()).vips[0]!.holder, '')
})

onLab('a VIP without `interface` follows its subnet to another interface', async (t) => {
  t.timeout(120_000)
  for (const [from, to] of [
    ['clients', 'bond1'],
    ['bond1', 'clients'],
  ] as const) {
    const rename = (host: string): Promise<void> =>
      ip(host, [`link set ${from} down`, `link set ${from} name ${to}`, `link set ${to} up`])
    const before = (await lab.waitHealthy()).holder
    await rename(before === 'node1' ? 'node2' : 'node1')
    const renamedEpochMs = Date.now()
    await rename(before)
    await waitFor(
      `the VIP on ${to}`,
      async () => {
        const ping = await runCommand(inside(namespaceOf(name, 'client'), ['ping', '-c1', '-W1', vip]))
        const { holder, sinceEpochMs } = (await status()).vips[0]!
        if (ping.code !== 0 || holder === '') return 'nobody responds'
        // The address survives the renaming, so it proves nothing before its holder has noticed.
        if (sinceEpochMs < renamedEpochMs) return 'not acquired again yet'
        const shown = await runCommand(['ip', '-n', namespaceOf(name, holder), 'address', 'show', 'dev', to])
        return shown.stdout.includes(`${vip}/`) || shown.stdout
      },
      { timeoutMs: 30_000 },
    )
  }
  t.not((await lab.waitHealthy()).holder, '')
})

onLab("the VIP leaves a node on which another program uses its listener's port", async (t) => {
  t.timeout(120_000)
  const { holder } = await lab.waitHealthy()
  const other = holder === 'node1' ? 'node2' : 'node1'
  const stranger = lab
    .host(holder)
    .spawn([process.execPath, '-e', "require('net').createServer().listen(9000, '0.0.0.0', () => console.log('up'))"])
  try {
    await new Promise((resolve) => stranger.stdout!.once('data', resolve))
    const document = documentWith()
    await lab.cluster.apply(
      {
        ...document,
        listeners: [...(document['listeners'] as object[]), { name: 'late', vip: 'front', port: 9000, pool: 'web' }],
      },
      lab.node(holder),
    )
    await held(other)
    t.regex(logOf(holder), /handing leadership over to node\d: listener late: .* in use by another program/)
  } finally {
    stranger.kill()
  }
  await lab.cluster.apply(documentWith(), lab.node(other))
  await lab.waitHealthy()
})
