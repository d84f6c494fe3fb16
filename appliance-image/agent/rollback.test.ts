/** Rollbacks and the signing key, over the agent's real sockets on a simulated machine (`testing/agent.ts`). */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import test, { type ExecutionContext } from 'ava'
import { type AgentStatus, askAgent } from '../../node/operations/updates/agent.ts'
import { AgentSync, type MenuAudit } from '../../node/operations/updates/agent-sync.ts'
import { erase } from './factory-reset.ts'
import { writeRecord } from './record.ts'
import { releaseOf, TestAgent } from './testing/agent.ts'

const fingerprint = 'ab'.repeat(32)

/** A machine that runs 0.6.0, with `previous` in its other slot. */
async function agentWith(t: ExecutionContext, previous: string): Promise<TestAgent> {
  const agent = new TestAgent('0.6.0')
  agent.slots.B = previous
  t.teardown(() => agent.remove())
  await agent.start()
  return agent
}

const status = (agent: TestAgent): Promise<AgentStatus> => askAgent('GET', '/status', {}, agent.socket)
const rollBack = (agent: TestAgent, version = agent.slots.B): Promise<unknown> =>
  askAgent('POST', '/updates/rollback', { body: { version } }, agent.consoleSocket)
const trust = (socket: string): Promise<unknown> =>
  askAgent('PUT', '/updates/key', { body: { fingerprint, terminal: 'ttyS0', user: 'admin' } }, socket)
const report = (agent: TestAgent, level: number, isUpdating: boolean, clusterId = 'a'): Promise<void> =>
  new AgentSync(async () => true, agent.socket).tick({ clusterId, level }, isUpdating)

test('a rollback is refused with its reason, and changes no slot', async (t) => {
  const agent = await agentWith(t, '')
  const refused = async (previous: string, message: RegExp, wanted = previous): Promise<void> => {
    agent.slots.B = previous
    await t.throwsAsync(rollBack(agent, wanted), { message })
  }
  await refused('', /other slot is empty/, '0.5.0')
  await refused('0.7.0', /not older than the running release/)
  await refused('0.1.0', /not known whether 0\.1\.0/)
  await refused('0.5.0', /has 0\.5\.0, not 0\.4\.0/, '0.4.0')
  const network = { allowedSources: { ssh: ['10.9.0.0/24'] } }
  writeFileSync(join(agent.directory, 'settings.json'), JSON.stringify({ network }))
  await refused('0.3.0', /would ignore .* allowed sources/)
  await trust(agent.consoleSocket)
  await refused('0.4.0', /would trust the signing key that was replaced/)
  await report(agent, 8, true)
  await refused('0.4.0+deb.1', /supports command level 7, and the cluster is at level 8/)
  await refused('0.5.0', /rollback of the cluster is running/)
  agent.isSlotDamaged = true
  await refused('0.5.0', /other slot is damaged/)
  const trial = { version: '0.6.0', from: '', slot: 'A', reason: '', bootId: '', atEpochMs: 0, before: null }
  await writeRecord(agent.directory, { ...trial, state: 'on-trial' })
  await refused('0.5.0', /0\.6\.0 is on trial/)
  agent.disabled.add('B')
  await refused('0.5.0', /only partly written/)
  t.false(agent.ran.some((line) => /mark-|reboot/.test(line)))
})

test('a rollback that could not restart is withdrawn and can be repeated; an unhealthy one is undone', async (t) => {
  const agent = await agentWith(t, '0.3.0')
  agent.staysUp = true
  await t.throwsAsync(rollBack(agent), { message: /could not shut down/ })
  t.like(await status(agent), { update: { wasWithdrawn: true }, rollback: { obstacle: '' } })
  agent.staysUp = false
  agent.unfit = '0.3.0'
  await rollBack(agent)
  t.like(await agent.boot(), { version: '0.3.0', state: 'rolled-back' })
  t.like(await status(agent), { release: { version: '0.6.0' }, rollback: { target: null } })
})

test('only the menu changes the key; the change is audited once, and lasts until a factory reset', async (t) => {
  const agent = await agentWith(t, '0.5.0')
  const { signingKey: original } = await status(agent)
  const entries: MenuAudit[] = []
  let hasQuorum = false
  const sync = new AgentSync(async (entry) => hasQuorum && entries.push(entry) > 0, agent.socket)
  await sync.tick({ clusterId: 'a', level: 8 }, false, 0)
  await t.throwsAsync(trust(agent.socket), { message: /on the screen or the serial port/ })
  const bundle = releaseOf('0.7.0')
  await askAgent('PUT', '/updates/bundle', { stream: Readable.from([bundle]), bytes: bundle.length }, agent.socket)
  await trust(agent.consoleSocket)
  await sync.tick({ clusterId: 'a', level: 8 }, false, 1000)
  await rollBack(agent)
  await agent.boot()
  t.like(await status(agent), { release: { version: '0.5.0' }, signingKey: fingerprint, bundle: null })
  hasQuorum = true
  for (const nowMs of [20_000, 40_000]) await sync.tick({ clusterId: 'a', level: 8 }, false, nowMs)
  t.deepEqual(
    entries.map(({ action }) => action),
    ['update.trust-key', 'update.rollback'],
  )
  t.regex(
    entries[0]!.detail,
    new RegExp(`^fingerprint="${fingerprint}" terminal="ttyS0" user="admin" previous="${original}"`),
  )
  await erase(agent.data)
  await agent.boot()
  t.is((await status(agent)).signingKey, original)
})

test('bug: an outdated command level does not allow a rollback again, but that of another cluster does', async (t) => {
  const agent = await agentWith(t, '0.4.0')
  for (const level of [8, 7]) await report(agent, level, false)
  await t.throwsAsync(rollBack(agent), { message: /the cluster is at level 8/ })
  await report(agent, 7, false, 'b')
  t.is((await status(agent)).rollback.obstacle, '')
})

/** Makes the log look as after a write on a full disk. Returns the file that shows it. */
function useReserve({ data }: TestAgent): string {
  const path = join(data, 'haechi/log/CURRENT.full')
  mkdirSync(join(data, 'haechi/log'), { recursive: true })
  writeFileSync(path, '')
  return path
}

test('bug: no rollback, downgrade or restart leads to a release that cannot read the used reserve', async (t) => {
  const agent = await agentWith(t, '0.5.0')
  const refusal = { message: /0\.5\.0 cannot read .* disk was full\. Free/ }
  const post = (path: string, body = {}): Promise<unknown> => askAgent('POST', path, { body }, agent.socket)
  const upload = async (version: string): Promise<object> => {
    const bundle = releaseOf(version)
    await askAgent('PUT', '/updates/bundle', { stream: Readable.from([bundle]), bytes: bundle.length }, agent.socket)
    return { sha256: (await status(agent)).bundle!.sha256, allowDowngrade: true }
  }
  const marker = useReserve(agent)
  await t.throwsAsync(rollBack(agent), refusal)
  await t.throwsAsync(post('/updates/install', await upload('0.5.0')), refusal)
  await post('/updates/check', await upload('0.6.1'))
  t.false(agent.ran.some((line) => /mark-|reboot|rauc install/.test(line)))
  rmSync(marker)
  await post('/updates/rollback/select', { version: '0.5.0' })
  useReserve(agent)
  await t.throwsAsync(post('/reboot'), refusal)
  await post('/updates/withdraw')
  await post('/reboot')
})
