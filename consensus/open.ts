/** Assembles the driver with the real clock, disk and network, after repairing the log if it is damaged. */
import { join as joinPath } from 'node:path'
import { isRunnable, threadPool } from '../libc/scheduler.ts'
import type { ConsensusOptions, LiveCredentials } from './contract/consensus.ts'
import type { Membership } from './core/types.ts'
import {
  resetLog,
  demandRepair,
  forkedPrefix,
  hasRepairConsent,
  MembersFile,
  readRepairMarker,
  readMembersFile,
  setAside,
} from './recovery/damage.ts'
import { AddressAnnouncer } from './driver/address-announcer.ts'
import { Driver, type AbortableConsensus } from './driver/driver.ts'
import { realClock, realWorld, type NetworkParts, type World } from './contract/environment.ts'
import {
  certificateFingerprint,
  loadCredentials,
  loadIdentity,
  rewriteIdentity,
  type Identity,
} from './identity/identity.ts'
import { KnownNetworks } from './transport/known-networks.ts'
import { inGeneration } from './recovery/recovery.ts'
import { StorageKeeper } from './recovery/keeper.ts'
import { MemberFiles } from './recovery/member-files.ts'
import { warmUp } from './driver/warm-up.ts'
import { ProgressFile } from './recovery/progress-file.ts'
import {
  enterGeneration,
  GenerationWatcher,
  recoveredElsewhere,
  type LaterGeneration,
  type OwnHistory,
} from './recovery/follow.ts'
import { RescueServer, type RescueStatus } from './recovery/rescue-server.ts'
import { askForRepair } from './recovery/repair.ts'
import { ReplacedLogs } from './recovery/replaced-logs.ts'
import { describeSource } from './recovery/survey.ts'
import { readLastWrite } from './storage/last-write.ts'
import { openLog } from './storage/level.ts'
import { StorageError, type LogStorage } from './storage/storage.ts'
import { parseHostPort } from './transport/address.ts'
import { Transport } from './transport/transport.ts'

type Connect = (
  identity: Identity,
  status: () => RescueStatus | undefined,
  history: OwnHistory,
  follow: (later: LaterGeneration) => void,
  onDoubt?: (id: string, host: string) => void,
) => (parts: NetworkParts) => Promise<Transport>

const thisHost: World = { ...realWorld, diskWaitsForCpu: () => isRunnable(threadPool) }

/**
 * Opens the log in `options.directory`, listens, and joins in consensus. A damaged log is first repaired from the
 * other members, and the call waits until that is possible. Only tests pass `world`.
 */
export async function openConsensus(options: ConsensusOptions, world: World = thisHost): Promise<AbortableConsensus> {
  const { directory, hooks, log } = options
  warmUp()
  const listenText = options.listen ?? loadIdentity(directory).address
  const listen = parseHostPort(listenText)
  if (listen === undefined) throw new Error(`${listenText} is not host:port`)
  const credentials: LiveCredentials = options.credentials ?? { current: loadCredentials(directory) }
  const fingerprint = certificateFingerprint(credentials.current.certificate)
  const known = new KnownNetworks(directory)
  const announcer = new AddressAnnouncer({ identity: loadIdentity(directory), fingerprint, clock: world.clock, log })
  const connect: Connect = (identity, status, history, follow, onDoubt) => (parts) => {
    const { id, clusterId, generation = 0 } = identity
    const rescue: RescueServer = new RescueServer(
      directory,
      identity,
      credentials.current.ca,
      status,
      () => watcher.doubted,
    )
    const members = (): Membership => rescue.membership
    const watcher = new GenerationWatcher({
      directory,
      credentials,
      log,
      generation,
      members,
      history,
      follow,
      onDoubt,
    })
    return Transport.open({
      self: id,
      clusterId: generationName(clusterId, generation),
      listen,
      ...credentials.current,
      log,
      known,
      movedTo: (peer) => announcer.movedTo(peer),
      ...(options.versions === undefined ? {} : { versions: options.versions }),
      oldestPeer: options.oldestPeer,
      serve: (request, response) => rescue.handle(request, response),
      onOtherGeneration: (peer, host) => void watcher.met(peer, host),
      ...parts,
    }).then((transport) => {
      credentials.onChange = () => transport.useCredentials(credentials.current)
      return transport
    })
  }

  const storage = await openOrRepair(options, fingerprint, connect)
  try {
    const identity = await withGenerationOf(directory, storage)
    const membersFile = new MembersFile(directory)
    const files = new MemberFiles(directory, identity, credentials)
    const keeper = new StorageKeeper({ ...options, storage, files, world, status: () => driver.status() })
    const owner = { clusterId: identity.clusterId, nodeId: identity.id }
    const replacedLogs = new ReplacedLogs({ directory, log, storage, owner })
    let isRunning = false
    const driver: Driver = new Driver({
      identity,
      fingerprint,
      storage,
      log,
      world,
      hooks: {
        ...hooks,
        changed: (status) => {
          // A log that is being restored passes through old memberships, such as the bootstrap node alone.
          if (driver.core.isLogRestored) membersFile.remember(status.membership)
          hooks.changed(status)
          announcer.follow(status, () => driver.setAddress(identity))
        },
      },
      ended: async () => {
        isRunning = false
        await Promise.all([membersFile.settled(), known.settled(), keeper.stop(), replacedLogs.settled()])
      },
      keepLog: () => replacedLogs.keep(Date.now()),
      demandRepair: async (reason) => void (await demandRepair(directory, reason, Date.now())),
    })
    membersFile.remember(driver.core.isLogRestored ? driver.core.membership : identity.membership)
    const status = (): RescueStatus | undefined =>
      isRunning ? { ...driver.status(), isLogRestored: driver.core.isLogRestored } : undefined
    const follow = async (later: LaterGeneration): Promise<void> => {
      if (!isRunning) return
      log('warn', `${recoveredElsewhere}: this member sets its log aside, and restarts to rejoin`)
      await driver.abort()
      await enterGeneration(directory, later)
      world.crash(new Error(recoveredElsewhere))
    }
    await driver.start(
      connect(
        identity,
        status,
        driver.core,
        (later) => void follow(later).catch(world.crash),
        (id, host) => driver.unlistedForks.record({ id, host }),
      ),
    )
    isRunning = true
    keeper.start()
    return driver
  } catch (error) {
    await storage.close()
    throw error
  }
}

/** Opens the log. If it is damaged, waits until the other members have repaired it. */
async function openOrRepair(options: ConsensusOptions, fingerprint: string, connect: Connect): Promise<LogStorage> {
  const { directory, log } = options
  let storage = await openOrSetAside(options)
  while (storage === undefined) {
    const identity = loadIdentity(directory)
    const { clusterId, id } = identity
    const members = readMembersFile(directory) ?? identity.membership
    const { aside } = readRepairMarker(directory)!
    const lastWrite = aside.startsWith(forkedPrefix)
      ? undefined
      : ((await readLastWrite(joinPath(directory, aside))) ?? (await readLastWrite(directory)))
    await using progressFile = new ProgressFile(directory)
    const recovered = new AbortController()
    const start = await askForRepair({
      id,
      fingerprint,
      members: everyPeer(members),
      clock: realClock,
      log,
      committedIndex: lastWrite?.commitIndex ?? 0,
      connect: connect(
        identity,
        () => undefined,
        { leader: '', knownCommitIndex: 0 },
        (later) => recovered.abort(later),
      ),
      signal: AbortSignal.any([recovered.signal, options.signal ?? recovered.signal]),
      hasConsent: () => hasRepairConsent(directory),
      report: (progress) => progressFile.report(progress),
    }).catch((error: unknown) => {
      if (!recovered.signal.aborted) throw error
    })
    if (start === undefined) {
      await enterGeneration(directory, recovered.signal.reason as LaterGeneration)
      continue
    }
    await options.onRepair?.({ source: start.source, aside })
    await resetLog(
      directory,
      { clusterId, nodeId: id, ...(identity.generation === undefined ? {} : { generation: identity.generation }) },
      start,
    )
    log('warn', describeSource(start, lastWrite?.commitIndex ?? 0, aside), { index: start.index, term: start.term })
    storage = await openOwnLog(directory)
  }
  return storage
}

/** The cluster name for the handshake. It includes the recovery count, to reject members from before a recovery. */
function generationName(clusterId: string, generation: number): string {
  return generation === 0 ? clusterId : `${clusterId}/${generation}`
}

function everyPeer({ voters, learners }: Membership) {
  return [...voters, ...learners]
}

function openOwnLog(directory: string): Promise<LogStorage> {
  const { clusterId, id } = loadIdentity(directory)
  return openLog(joinPath(directory, 'log'), { clusterId, nodeId: id })
}

/** Opens the log. If it is damaged, moves it aside and returns undefined: the caller must then repair it. */
async function openOrSetAside({ directory, log }: ConsensusOptions): Promise<LogStorage | undefined> {
  let marker = readRepairMarker(directory)
  if (marker === undefined) {
    try {
      return await openOwnLog(directory)
    } catch (error) {
      if (!(error instanceof StorageError) || error.kind !== 'damaged') throw error
      refuseIfAlone(directory, error.message)
      marker = await demandRepair(directory, error.message, Date.now())
    }
  }
  if (marker.aside.startsWith(forkedPrefix)) log('warn', `${marker.reason}; the old log is kept in ${marker.aside}`)
  else
    log(
      'error',
      `the log is damaged and must be repaired from the leader: ${marker.reason}; what is left of it is in ${marker.aside}`,
      { since: marker.since },
    )
  await setAside(directory, marker)
  return undefined
}

/** Throws if this node is the only voter. Its damaged log is then left in place, because it may be the only copy. */
function refuseIfAlone(directory: string, reason: string): void {
  const { id } = loadIdentity(directory)
  const members = readMembersFile(directory)
  if (members === undefined || members.voters.some((voter) => voter.id !== id)) return
  throw new Error(
    `the log is damaged (${reason}) and this node is the only voter: there is nobody to repair it from. Run haechi recover --dir ${directory}`,
  )
}

/** Loads the identity, and updates its recovery count if `haechi recover` crashed after updating only the log. */
async function withGenerationOf(directory: string, storage: LogStorage): Promise<Identity> {
  const identity = loadIdentity(directory)
  if ((identity.generation ?? 0) >= storage.generation) return identity
  const next = inGeneration(identity, storage.generation)
  await rewriteIdentity(directory, next)
  return next
}
