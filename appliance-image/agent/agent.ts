/** Assembles the agent and defines its routes. */
import { existsSync } from 'node:fs'
import { statfs } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { applianceMessages } from '../../messages/en/appliance.ts'
import type { AgentStatus } from '../../node/operations/updates/agent.ts'
import { findSeed, type FoundSeed } from '../first-boot/volumes.ts'
import type { ClusterLink } from './cluster-link.ts'
import { demandFactoryReset, isDataLost, type ResetPlaces, withdrawFactoryReset } from './factory-reset.ts'
import { joinAnew } from './join-cluster.ts'
import { moveNode } from './node-address.ts'
import { resetPassword } from './password-reset.ts'
import { recoveryRoutes } from './recovery.ts'
import { setServeAlone } from './serve-alone.ts'
import type { Run } from './program.ts'
import { currentRecord, readRecord, type Release } from './record.ts'
import { Refusal } from './refusal.ts'
import { releaseRoutes } from './release-routes.ts'
import { Rollback } from './rollback.ts'
import { readMemberSeed, type SeedView } from './seed.ts'
import type { Route } from './server.ts'
import { readCards } from './card-facts.ts'
import type { MachineSettings } from './settings.ts'
import type { SigningKey } from './signing-key.ts'
import { machineLog, saveSupportBundle, supportBundle } from './support.ts'
import { systemRoutes } from './system.ts'
import type { Updates } from './updates.ts'

export interface AgentOptions extends ResetPlaces {
  readonly release: Release
  readonly bootId: string
  readonly run: Run
  readonly updates: Updates
  readonly settings: MachineSettings
  readonly signingKey: SigningKey
  readonly cluster: ClusterLink
  /** Searches the machine's volumes for a seed. */
  readonly find?: () => Promise<FoundSeed | undefined>
  readonly now: () => number
  readonly log: (text: string) => void
}

/** `isConsole` is true for the socket that the local menu uses. */
export function agentRoutes(options: AgentOptions, isConsole: boolean): readonly Route[] {
  const { data, run, updates, settings, now, log } = options
  const directory = join(data, 'appliance')
  const nodeSocket = join(data, 'haechi', 'api.sock')
  const isMember = (): boolean => existsSync(join(data, 'haechi', 'identity.json'))
  const rollbackOptions = { ...options, directory, isDataLost: isDataLost(options) }
  const rollback = new Rollback(rollbackOptions)
  const status = statusReader(options, directory, rollback)
  const support = {
    run,
    directory,
    nodeSocket,
    status: async () => ({ ...(await status()), settings: await settings.view() }),
    now,
  }

  /** Refused while the other slot is being written: GRUB would skip the partial release, but the work is lost. */
  async function shutDown(verb: 'reboot' | 'poweroff'): Promise<{ readonly status: number }> {
    if (updates.isInstalling) throw new Refusal('busy', 'A release is being installed. Wait until that is done.')
    // The response must be sent before the sockets close.
    const { code, errors } = await run('/usr/bin/systemctl', ['--no-block', verb])
    if (code !== 0) throw new Refusal('failed', `The machine could not shut down: ${errors.trim()}.`)
    log(`${verb}, requested by ${isConsole ? 'the local menu' : 'the node'}`)
    return { status: 202 }
  }

  return [
    { method: 'GET', path: '/status', run: async () => ({ body: await status() }) },
    ...settingsRoutes(options, isConsole, isMember),
    ...bundleRoutes(updates),
    ...releaseRoutes({ ...rollbackOptions, rollback, reboot: () => shutDown('reboot') }),
    { method: 'POST', path: '/reboot', run: () => shutDown('reboot') },
    { method: 'POST', path: '/power-off', run: () => shutDown('poweroff') },
    {
      method: 'POST',
      path: '/factory-reset',
      console: true,
      run: async () => {
        if (updates.isInstalling) throw new Refusal('busy', 'A release is being installed. Wait until that is done.')
        await demandFactoryReset(options)
        try {
          return await shutDown('reboot')
        } catch (error) {
          await withdrawFactoryReset(options)
          throw error
        }
      },
    },
    {
      method: 'POST',
      path: '/password-reset',
      console: true,
      fields: { user: { type: 'string', default: '', pattern: /^[^\p{C}/]{1,128}$/u } },
      run: async ({ body }) => ({ body: await resetPassword(nodeSocket, body['user'] as string) }),
    },
    {
      method: 'PUT',
      path: '/serve-alone',
      console: true,
      fields: { enabled: { type: 'boolean' } },
      run: async ({ body }) => ({ body: await setServeAlone(nodeSocket, body['enabled'] as boolean) }),
    },
    ...recoveryRoutes(join(data, 'haechi'), run),
    ...shellRoutes(options),
    ...membershipRoutes(options, isMember),
    {
      method: 'POST',
      path: '/support-bundle',
      fields: { save: { type: 'boolean', default: false } },
      run: async ({ body }) =>
        body['save'] === true
          ? { body: await saveSupportBundle(support) }
          : { stream: supportBundle(support), headers: { 'content-type': 'application/gzip' } },
    },
  ]
}

function statusReader(options: AgentOptions, directory: string, rollback: Rollback): () => Promise<AgentStatus> {
  const { data, release, bootId, updates, settings } = options
  return async () => {
    // Read this before the record: a finished installation has already written its record.
    const { installation } = updates
    // Read the record before the slow RAUC query.
    const found = Promise.resolve().then(() => updates.slotsAfter(installation))
    // After an installation during this boot, no earlier update can still be undecided.
    const running = found.then(({ booted: slot }) => ({ slot, version: release.version, bootId }))
    const [{ booted, otherVersion }, { bsize, blocks, bavail }, update, bundle, { settings: current }] =
      await Promise.all([
        found,
        statfs(data),
        installation.state === 'none' ? currentRecord(directory, running) : readRecord(directory),
        updates.bundle(),
        settings.view(),
      ])
    const known = await found
    // The cached status is from before a running installation.
    const previous = await rollback.view({
      ...known,
      isOtherGood: known.isOtherGood && installation.state !== 'running',
    })
    return {
      release,
      slot: booted,
      otherVersion: previous.target?.version ?? otherVersion,
      rollback: previous,
      signingKey: await options.signingKey.fingerprint(),
      bootId,
      bundle,
      refusal: await updates.refusal(),
      installation,
      update: update ?? null,
      data: { freeBytes: bavail * bsize, totalBytes: blocks * bsize },
      shell: { enabled: current.shell.enabled },
      settingsTrialRemainingMs: settings.trialRemainingMs,
    }
  }
}

/** Routes for the machine's settings, interfaces and logs. */
function settingsRoutes(options: AgentOptions, isConsole: boolean, isMember: () => boolean): Route[] {
  const { run, settings, find = findSeed } = options
  /** Concurrent requests share one search, because a volume is mounted only once. */
  let seed: Promise<SeedView> | undefined
  async function memberSeed(): Promise<SeedView> {
    if (!isMember())
      throw new Refusal(
        'invalid-request',
        'This machine belongs to no cluster yet. Restart it to apply the whole seed, including its cluster settings.',
      )
    const { settings: current } = await settings.view()
    seed ??= readMemberSeed({ ...current, hostname: current.hostname ?? hostname() }, find).finally(
      () => (seed = undefined),
    )
    return seed
  }
  return [
    { method: 'GET', path: '/settings', run: async () => ({ body: await settings.view() }) },
    ...systemRoutes(settings, isMember),
    ...['journal', 'kernel'].map((name): Route => ({
      method: 'GET',
      path: `/logs/${name}`,
      run: async () => ({ stream: Readable.from(await machineLog(run, `${name}.txt`, true)) }),
    })),
    { method: 'GET', path: '/interfaces', run: () => ({ body: readCards(new Set()) }) },
    {
      method: 'PUT',
      path: '/settings',
      raw: 'json',
      run: async ({ body }) => ({ body: await settings.put(body, isConsole, isMember()) }),
    },
    { method: 'POST', path: '/settings/seed', console: true, run: async () => ({ body: await memberSeed() }) },
    { method: 'POST', path: '/settings/confirm', run: async () => ({ body: await settings.confirm() }) },
    { method: 'POST', path: '/settings/revert', run: async () => ({ body: await settings.revert() }) },
  ]
}

/** Routes that receive, check and install a release. */
function bundleRoutes(updates: Updates): Route[] {
  const sha256 = { type: 'string', pattern: /^[\da-f]{64}$/ } as const
  const allowDowngrade = { type: 'boolean', default: false } as const
  return [
    {
      method: 'PUT',
      path: '/updates/bundle',
      raw: 'stream',
      run: async ({ stream, bytes }) => ({ body: await updates.receive(stream, bytes) }),
    },
    {
      method: 'GET',
      path: '/updates/bundle',
      run: async () => {
        const { view, stream } = await updates.read()
        return { stream, bytes: view.bytes, headers: { 'x-haechi-sha256': view.sha256 } }
      },
    },
    { method: 'DELETE', path: '/updates/bundle', run: async () => (await updates.discard(), {}) },
    {
      method: 'POST',
      path: '/updates/check',
      fields: { sha256, allowDowngrade },
      run: async ({ body }) => ({
        body: await updates.check(body['sha256'] as string, body['allowDowngrade'] as boolean),
      }),
    },
    {
      method: 'POST',
      path: '/updates/install',
      fields: { sha256, allowDowngrade },
      run: async ({ body }) => {
        await updates.begin(body['sha256'] as string, body['allowDowngrade'] as boolean)
        return { status: 202, body: updates.installation }
      },
    },
    { method: 'POST', path: '/updates/withdraw', run: async () => (await updates.withdraw(), {}) },
  ]
}

function shellRoutes({ run, settings, log }: AgentOptions): Route[] {
  return [
    {
      method: 'PUT',
      path: '/shell',
      console: true,
      fields: { enabled: { type: 'boolean' } },
      run: async ({ body }) => {
        const { settings: current } = await settings.view()
        return { body: await settings.put({ ...current, shell: { enabled: body['enabled'] } }, true) }
      },
    },
    {
      method: 'POST',
      path: '/shell',
      console: true,
      fields: { terminal: { type: 'string', pattern: /^tty[A-Za-z0-9]{1,16}$/ } },
      run: async ({ body }) => {
        if (!(await settings.view()).settings.shell.enabled)
          throw new Refusal('invalid-request', 'The shell is switched off on this machine. Switch it on first.')
        // The shell takes over the terminal. The menu restarts when the shell exits.
        const { code, errors } = await run('/usr/bin/systemctl', [
          '--no-block',
          'start',
          `haechi-shell@${body['terminal'] as string}.service`,
        ])
        if (code !== 0) throw new Refusal('failed', `The shell does not start: ${errors.trim()}.`)
        log(`a shell was opened on ${body['terminal'] as string}`)
        return { status: 202 }
      },
    },
  ]
}

/** Routes that join a cluster, or change this node's address in it. */
function membershipRoutes(options: AgentOptions, isMember: () => boolean): Route[] {
  const { data, run, settings } = options
  return [
    {
      method: 'POST',
      path: '/join',
      console: true,
      raw: 'json',
      run: async ({ body }) => {
        // A member that forgets its term and vote with a restart could vote twice.
        if (isDataLost(options))
          throw new Refusal(
            'failed',
            'The data partition cannot be read, so this machine would lose its membership at the next restart. Restart it. If the problem persists, replace the disk or reset the machine to factory settings, then join again.',
          )
        await joinAnew(body, settings, join(data, 'haechi'), run)
        return { status: 202 }
      },
    },
    {
      method: 'POST',
      path: '/node-address',
      console: true,
      fields: { address: { type: 'string' }, peers: { type: 'string', default: '' } },
      run: async ({ body }) => {
        if (!isMember()) throw new Refusal('invalid-request', 'This machine belongs to no cluster yet.')
        if (settings.trialRemainingMs !== null) throw new Refusal('busy', applianceMessages.networkOnTrial())
        const peers = (body['peers'] as string).match(/[^\s,]+/g) ?? []
        await moveNode({ address: body['address'] as string, peers }, join(data, 'haechi'), run)
        return { status: 202 }
      },
    },
  ]
}
