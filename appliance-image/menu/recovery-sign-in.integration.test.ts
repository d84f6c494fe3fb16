/** With `menu.signIn`, from the menu's keys through the agent to the data directory of a stopped node. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { Secret, TOTP } from 'otpauth'
import { loadIdentity } from '../../consensus/identity/identity.ts'
import { openLog } from '../../consensus/storage/level.ts'
import { hashPassword } from '../../node/api/auth/password.ts'
import { initNode } from '../../node/cli/commands/cluster/init.ts'
import { encodeCommand } from '../../node/state/encoding/command.ts'
import type { Command } from '../../node/state/types.ts'
import { sealerOf } from '../../node/traffic/certificates/seal.ts'
import type { Run } from '../agent/program.ts'
import { recoverySignIn } from '../agent/recovery-sign-in.ts'
import { createAgentServer, type Route } from '../agent/server.ts'
import { checkStoredAdministrator } from '../agent/stored-administrator.ts'
import { machine as machineFacts, well } from './facts.fixture.ts'
import { openMachine } from './machine.ts'
import { openMemory } from './memory.ts'
import { ended, firstModel, looked, pressed, type Step } from './menu.ts'

const password = 'the right password'

async function stoppedNode(t: ExecutionContext) {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-menu-'))
  t.teardown(() => rm(directory, { recursive: true, force: true }))
  await initNode({ directory, id: 'a', address: '127.0.0.1:1', apiAddress: '127.0.0.1:2', password })
  const run: Run = async (_program, args, options) => {
    t.true(args.includes('--reuid=haechi'))
    const verdict = await checkStoredAdministrator(args.at(-1)!, JSON.parse(options!.input!))
    return { code: 0, output: JSON.stringify(verdict), errors: '' }
  }
  const clock = { ms: 0 }
  const agent = recoverySignIn(directory, run, () => clock.ms)
  const listen = async (server: Server, name: string): Promise<void> => {
    t.teardown(() => server.close().closeAllConnections())
    await once(server.listen(join(directory, name)), 'listening')
  }
  const advice: Route = { method: 'GET', path: '/recovery', run: () => ({ body: {} }) }
  await listen(
    createAgentServer([agent.route, advice], true, () => undefined),
    'agent.sock',
  )
  const places = { directory, agentSocket: join(directory, 'agent.sock'), releaseFile: '', terminal: 'ttyS0' }
  const machine = openMachine(places, openMemory(undefined, 'ttyS0'))

  /** Returns the page that opens, or the reason for the refusal. */
  async function signIn(typed: string, { action = 'r', user = 'admin', code = '' } = {}): Promise<string> {
    const facts = { ...well, machine: { ...machineFacts, needsSignIn: true } }
    let step: Step = { model: looked(firstModel('en', false, 1), facts, 1) }
    for (const key of [action, 'clear', ...user, 'enter', ...typed, 'enter', ...code, 'enter', 'enter'])
      step = pressed(step.model, key)
    const outcome = await machine.carryOut(step.task!)
    const { model } = ended(step.model, outcome)
    t.is(model.signedInUntilEpochMs, 0, 'the other actions stay locked')
    return outcome.kind === 'failed' ? outcome.text : model.page.kind
  }

  async function append(command: object): Promise<void> {
    const log = await openLog(join(directory, 'log'), { clusterId: loadIdentity(directory).clusterId, nodeId: 'a' })
    const actor = { name: 'admin', from: '', node: 'a' }
    const data = encodeCommand({ id: randomUUID(), actor, atEpochMs: 1, ...command } as Command)
    await log.write({ append: [{ index: log.lastIndex + 1, term: log.hardState.term, type: 'command', data }] })
    await log.close()
  }
  return { directory, clock, agent, listen, signIn, append }
}

test('bug: without an API, a stored administrator opens the recovery and nothing else', async (t) => {
  const { directory, signIn, append } = await stoppedNode(t)
  t.is(await signIn(password), 'recovery')
  t.regex(await signIn(password, { action: '9' }), /No node of the cluster responds/)
  t.regex(await signIn(password, { user: 'kim' }), /password is wrong/)
  const passwordHash = await hashPassword(password)
  await append({
    kind: 'user-put',
    user: { name: 'kim', role: 'operator', passwordHash, mustChangePassword: false, generation: 1 },
  })
  t.regex(await signIn(password, { user: 'kim' }), /no administrator/)
  await rm(join(directory, 'log'), { recursive: true })
  t.regex(await signIn(password), /no copy/)
})

test('five wrong passwords delay the next sign-in, and keep the agent running', async (t) => {
  const { clock, agent, signIn } = await stoppedNode(t)
  t.false(agent.remembersAttempts())
  for (let count = 0; count < 5; count++) t.regex(await signIn('wrong'), /password is wrong/)
  t.regex(await signIn(password), /Try again in 1 s/)
  t.true(agent.remembersAttempts())
  clock.ms += 1000
  t.is(await signIn(password), 'recovery')
})

test('a stored second factor is required, its code works once, and wrong codes have the stricter limit', async (t) => {
  const { directory, clock, signIn, append } = await stoppedNode(t)
  const secret = new Secret()
  const sealedSecret = sealerOf(directory)!.seal({ secondFactor: 'admin' }, secret.bytes)
  const factor = { user: 'admin', sealedSecret, recoveryHashes: [], usedStep: 0, sinceEpochMs: 1 }
  await append({ kind: 'second-factor-put', level: 2, factor })
  t.regex(await signIn(password), /Enter the code/)
  t.regex(await signIn(password, { code: TOTP.generate({ secret, timestamp: 0 }) }), /code is wrong/)
  const code = TOTP.generate({ secret })
  t.is(await signIn(password, { code }), 'recovery')
  for (let count = 0; count < 5; count++) t.regex(await signIn(password, { code }), /used already/)
  clock.ms += 1000
  t.regex(await signIn(password, { code }), /Try again in 4 s/)
})

test("an API's refusal is final, unless the API is not ready", async (t) => {
  const { listen, signIn } = await stoppedNode(t)
  let problem = { status: 401, code: 'wrong-credentials', detail: 'Refused.' }
  const api = createServer((_request, response) => {
    response.writeHead(problem.status, { 'content-type': 'application/problem+json' }).end(JSON.stringify(problem))
  })
  await listen(api, 'api.sock')
  t.is(await signIn(password), 'Refused.')
  problem = { status: 503, code: 'not-ready', detail: 'Not ready.' }
  t.is(await signIn(password), 'recovery')
})
