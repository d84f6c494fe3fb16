/** The menu's access to the machine: reads its state and runs tasks. */
import { execFile } from 'node:child_process'
import { statSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Membership } from '../../consensus/core/types.ts'
import { readMembersFile } from '../../consensus/recovery/damage.ts'
import { readPlainFile } from '../../consensus/storage/durable-file.ts'
import { parseHostPort } from '../../consensus/transport/address.ts'
import type { Target } from '../../node/cli/core/client.ts'
import type { RecoveryAdvice } from '../agent/recovery.ts'
import type { SeedView } from '../agent/seed.ts'
import { version as sourceVersion } from '../../node/operations/support/version.ts'
import { type Agent, openAgent, type Place, type SettingsView, untilEpochMs } from './agent-client.ts'
import { readCards } from '../agent/card-facts.ts'
import { type Facts, hasLostAddress, isNew, type MachineFacts, type NodeFacts } from './facts.ts'
import type { Memory } from './memory.ts'
import type { Outcome, Task } from './menu.ts'
import { apisOf, askNode, askQuorum, checkAdministrator, mustChangePassword, type Told } from './node-state.ts'

export interface Places {
  /** The node's data directory. */
  readonly directory: string
  readonly agentSocket: string
  readonly releaseFile: string
  /** Such as `ttyS0`. */
  readonly terminal: string
}

export interface Machine {
  /** Reads the current state. `askAgent` starts the agent, so set it only while a user is active. */
  look(askAgent: boolean): Promise<Facts>
  /** Never rejects. */
  carryOut(task: Task): Promise<Outcome>
}

interface Identity {
  readonly id: string
  readonly address?: string
  readonly role: 'node' | 'witness'
  readonly apiAddress: string
  /** The membership at the time of the join. */
  readonly membership?: Membership
}

const run = promisify(execFile)

/** Written at boot if the data partition is unreadable. */
const dataLostFile = '/run/haechi/data-lost'
/** Written by the boot that applied a seed. */
const seedNoticesFile = '/run/haechi/seed-notices'

export function openMachine({ directory, agentSocket, releaseFile, terminal }: Places, memory: Memory): Machine {
  const agent: Agent = openAgent(agentSocket)
  const apiSocket = join(directory, 'api.sock')
  const release = readJson<{ version: string }>(releaseFile)?.version ?? sourceVersion
  let machine: MachineFacts | null = null
  let machineFault = ''
  let failures = 0
  let signedInUser = ''
  /** Who is at the menu, for the audit log. */
  const caller = (): object => ({ terminal, user: machine?.needsSignIn === true ? signedInUser : '' })
  let facts: Facts | undefined

  /** The name of an interface contains its number, as in `card1`. */
  const placeOf = (name: string): Place => {
    const at = facts?.cards.findIndex((card) => card.name === name) ?? -1
    return { index: Number(/^card(\d+)$/.exec(name)?.[1] ?? at + 1), mac: facts?.cards[at]?.mac ?? '' }
  }

  async function runTask(task: Task): Promise<Outcome> {
    switch (task.kind) {
      case 'read-network':
        return { kind: 'card', choice: await agent.card(task.card, placeOf(task.card)) }
      case 'network': {
        const untilEpochMs = await agent.tryNetwork(task.choice, placeOf(task.choice.card))
        return untilEpochMs === 0 ? { kind: 'kept' } : { kind: 'trial', untilEpochMs }
      }
      case 'read-links':
        return { kind: 'links', settings: await agent.settings(), link: task.link }
      case 'links': {
        const until = untilEpochMs((await agent.ask<SettingsView>('PUT', '/settings', task.settings)).trialRemainingMs)
        return until === null ? { kind: 'kept' } : { kind: 'trial', untilEpochMs: until }
      }
      case 'read-seed':
        return { kind: 'seed', seed: await agent.ask<SeedView>('POST', '/settings/seed') }
      case 'settings': {
        const { problems, trialRemainingMs } = await agent.ask<SettingsView>('PUT', '/settings', task.settings)
        const until = untilEpochMs(trialRemainingMs)
        return until === null ? { kind: 'settings', problems } : { kind: 'trial', untilEpochMs: until }
      }
      case 'keep-network':
        return confirmNetwork(agent, look)
      case 'revert-network':
        await agent.ask('POST', '/settings/revert')
        return { kind: 'reverted' }
      case 'password':
        return {
          kind: 'password',
          ...(await agent.ask<{ user: string; password: string }>('POST', '/password-reset', {})),
        }
      case 'support':
        return {
          kind: 'bundle',
          ...(await agent.ask<{ file: string; isOnUsb: boolean }>('POST', '/support-bundle', { save: true })),
        }
      case 'restart':
      case 'powerOff':
      case 'factoryReset':
        await agent.ask(
          'POST',
          { restart: '/reboot', powerOff: '/power-off', factoryReset: '/factory-reset' }[task.kind],
        )
        return { kind: 'under-way' }
      case 'rollback':
        await agent.ask('POST', '/updates/rollback', { version: machine?.update.otherVersion, ...caller() })
        return { kind: 'under-way' }
      case 'signing-key':
        await agent.ask('PUT', '/updates/key', { fingerprint: task.fingerprint, ...caller() })
        return { kind: 'key-trusted', fingerprint: task.fingerprint }
      case 'node-address':
        await agent.ask('POST', '/node-address', { address: task.address, peers: task.peers })
        return { kind: 'back' }
      case 'create':
      case 'join':
        await agent.ask('POST', '/join', task.kind === 'join' ? task.join : { hostname: task.hostname })
        return { kind: 'back' }
      case 'read-recovery':
        return { kind: 'recovery', advice: await agent.ask<RecoveryAdvice>('GET', '/recovery') }
      case 'recover':
        await agent.ask('POST', '/recovery', { command: task.command, saved: task.saved, keep: task.keep })
        return { kind: 'recovered' }
      case 'serveAlone':
      case 'endAlone':
        await agent.ask('PUT', '/serve-alone', { enabled: task.kind === 'serveAlone' })
        return { kind: 'back' }
      case 'allowShell':
      case 'forbidShell':
        await agent.ask('PUT', '/shell', { enabled: task.kind === 'allowShell' })
        return { kind: 'back' }
      case 'shell':
        // The shell takes over this terminal. The menu restarts when the shell exits.
        await agent.ask('POST', '/shell', { terminal })
        return { kind: 'under-way' }
      case 'sign-in': {
        const outcome = await signIn(signInApis(directory, apiSocket), agent, task)
        if (outcome.kind === 'signed-in') signedInUser = task.user
        return outcome
      }
      case 'language':
        memory.rememberLanguage(task.language)
        return { kind: 'under-way' }
    }
  }

  async function look(askAgent: boolean): Promise<Facts> {
    const identity = readJson<Identity>(join(directory, 'identity.json'))
    // Poll the agent until its first response, which can be slow just after boot.
    if (askAgent || machine === null) {
      try {
        machine = await agent.facts()
        machineFault = ''
        failures = 0
      } catch (error) {
        failures++
        if (failures > 2) machineFault = (error as Error).message
      }
    }
    const node = await nodeFacts(directory, apiSocket, identity)
    const vips = new Set(node.state === 'up' ? node.vips.map(({ address }) => address) : [])
    const port = Number(/:(\d+)$/.exec(identity?.apiAddress ?? '')?.[1])
    facts = {
      version: release,
      hostname: hostname(),
      cards: readCards(vips),
      consolePort: Number.isInteger(port) ? port : null,
      nodeAddress: parseHostPort(identity?.address ?? '')?.host ?? '',
      firstPassword: await readFirstPassword(directory, apiSocket, memory, node.state === 'up'),
      node,
      machine,
      machineFault,
      dataFault: readText(dataLostFile),
      seedNotices: readText(seedNoticesFile)
        .split('\n')
        .filter((line) => line !== ''),
    }
    return facts
  }

  return {
    look,
    async carryOut(task) {
      try {
        return await runTask(task)
      } catch (error) {
        return { kind: 'failed', text: (error as Error).message }
      }
    },
  }
}

async function nodeFacts(directory: string, apiSocket: string, identity: Identity | undefined): Promise<NodeFacts> {
  if (identity === undefined) return { state: 'joining', why: readText(join(directory, 'join-status')) }
  const { id, role } = identity
  if (role === 'witness') {
    const { isRunning, why } = await serviceState()
    return { state: 'witness', id, isRunning, why }
  }
  try {
    const status: Told = await askNode(apiSocket)
    return { state: 'up', id, ...status, ...(await askQuorum(apiSocket, status)) }
  } catch {
    const { why, isStarting } = await serviceState()
    return { state: 'silent', id, why, isStarting }
  }
}

/** The initial password, while it is still valid. */
async function readFirstPassword(
  directory: string,
  apiSocket: string,
  memory: Memory,
  isUp: boolean,
): Promise<Facts['firstPassword']> {
  const file = join(directory, 'first-password.json')
  const createdMs = statSync(file, { throwIfNoEntry: false })?.mtimeMs
  const first = createdMs === undefined ? undefined : readJson<{ user: string; password: string }>(file)
  if (first === undefined || createdMs === undefined || memory.passwordChangedMs() === createdMs) return null
  // Only the node knows whether the password is still valid, and signing in needs the node anyway.
  if (!isUp) return null
  try {
    if (await mustChangePassword(apiSocket, first.user)) return first
    memory.rememberPasswordChanged(createdMs)
  } catch {
    // The next poll retries.
  }
  return null
}

async function signIn(
  apis: readonly Target[],
  agent: Agent,
  task: Extract<Task, { kind: 'sign-in' }>,
): Promise<Outcome> {
  const { user, password, code } = task
  const result = await checkAdministrator(apis, user, password, code)
  if (result === 'yes') return { kind: 'signed-in' }
  if (result.isUnchecked !== true || task.isForRecovery !== true) return { kind: 'failed', text: result.why }
  // The stored users may be outdated, so they open only the recovery page and start no session.
  await agent.ask('POST', '/recovery/sign-in', { user, password, code })
  return { kind: 'recovery', advice: await agent.ask<RecoveryAdvice>('GET', '/recovery') }
}

/** The APIs that can check a sign-in. A witness has no users, so it asks the nodes. */
function signInApis(directory: string, apiSocket: string): readonly Target[] {
  const identity = readJson<Identity>(join(directory, 'identity.json'))
  if (identity?.role !== 'witness') return identity === undefined ? [] : [{ socketPath: apiSocket }]
  const members = readMembersFile(directory) ?? identity.membership
  return members === undefined ? [] : apisOf(members, readText(join(directory, 'ca.pem')))
}

/** Confirms the network settings that are on trial. */
async function confirmNetwork(agent: Agent, look: Machine['look']): Promise<Outcome> {
  const { problems } = await agent.ask<SettingsView>('POST', '/settings/confirm')
  const now = await look(false)
  if (hasLostAddress(now) && !isNew(now)) return { kind: 'address-lost', facts: now, problems }
  const isAnew = hasLostAddress(now) && isNew(now)
  if (!isAnew) return { kind: 'kept', problems }
  try {
    await agent.ask('POST', '/join', {})
    return { kind: 'kept', isAnew, problems }
  } catch (error) {
    // The new address is stored despite the error.
    return { kind: 'kept', problems: [...problems, (error as Error).message] }
  }
}

/** The state of the node's service, as systemd reports it. */
async function serviceState(): Promise<{
  readonly isRunning: boolean
  readonly isStarting: boolean
  readonly why: string
}> {
  try {
    const { stdout } = await run(
      'systemctl',
      ['show', 'haechi.service', '--property=ActiveState,SubState,StatusText,Result'],
      { timeout: 5000 },
    )
    const value = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(stdout)?.[1] ?? ''
    const isRunning = value('ActiveState') === 'active'
    const state = `haechi.service: ${value('ActiveState')} (${value('SubState')}${['', 'success'].includes(value('Result')) ? '' : `, ${value('Result')}`})`
    // A service that waits for an automatic restart counts as failing, not as starting.
    const isStarting = value('ActiveState') === 'activating' && value('SubState') !== 'auto-restart'
    return { isRunning, isStarting, why: value('StatusText') || (isRunning ? '' : state) }
  } catch {
    return { isRunning: false, isStarting: false, why: '' }
  }
}

function readText(file: string): string {
  try {
    return readPlainFile(file).trim()
  } catch {
    return ''
  }
}

function readJson<T>(file: string): T | undefined {
  try {
    return JSON.parse(readPlainFile(file)) as T
  } catch {
    return undefined
  }
}
