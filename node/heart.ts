/**
 * The wiring of the parent process. It runs consensus and VIPs and nothing else, so that nothing large can delay a
 * heartbeat or a lease renewal. The parts are in `cluster/control-process/` and `cluster/failover/`. A witness is a
 * heart without a child.
 */
import { maxProductLength, spokenProtocols } from '../consensus/contract/versions.ts'
import { CredentialStore } from '../consensus/identity/credential-store.ts'
import { loadIdentity } from '../consensus/identity/identity.ts'
import { openConsensus } from '../consensus/open.ts'
import { every } from '../libc/ticker.ts'
import { compareEveryMs, Comparer } from './cluster/failover/comparer.ts'
import { GiveWay } from './cluster/failover/give-way.ts'
import { gossipTag, tagged, tickMs } from './cluster/failover/gossip.ts'
import { HandOverPolicy } from './cluster/failover/hand-over-policy.ts'
import type { LocalNode } from './cluster/failover/local-node.ts'
import { LocalReadiness } from './cluster/failover/local-readiness.ts'
import { Peers } from './cluster/failover/peers.ts'
import { createForks, type Forks } from './cluster/forks/forks.ts'
import { ChildChannel, type ChildLink } from './cluster/control-process/child-channel.ts'
import { routeMessage } from './cluster/control-process/child-messages.ts'
import { ChildSupervisor } from './cluster/control-process/child-supervisor.ts'
import { consensusHooks } from './cluster/control-process/consensus-hooks.ts'
import { CredentialExchange } from './cluster/control-process/credentials.ts'
import { endLeftoverChildren } from './cluster/control-process/leftover.ts'
import { MemberLifecycle } from './cluster/control-process/lifecycle.ts'
import { sampleEveryMs } from './cluster/control-process/pauses.ts'
import { raisePriority } from './cluster/control-process/priority.ts'
import { auditRepair } from './cluster/control-process/repair-audit.ts'
import type { HeartOptions } from './cluster/control-process/settings.ts'
import { Shutdown } from './cluster/control-process/shutdown.ts'
import { Snapshots } from './cluster/control-process/snapshots.ts'
import { settleMemory, startProbes } from './cluster/control-process/start-up.ts'
import { statusEveryMs, StatusReporter } from './cluster/control-process/status.ts'
import { supervise } from './cluster/control-process/systemd.ts'
import { VipControl } from './cluster/control-process/vip-control.ts'
import { aliveEveryMs, type ToHeart } from './base/ipc/link.ts'
import { createLog } from './observe/node-log/log.ts'
import { commandLevel, oldestPeer } from './state/level.ts'
import { probeWrite, StorageWatch } from './state/disk-stalls/watch.ts'
import { version } from './operations/support/version.ts'

/**
 * Starts the heart, which runs until SIGTERM or SIGINT and then ends the process. Rejects if the node cannot start
 * (damaged files, an address in use, a second heart for the directory); nothing then keeps the process alive.
 */
export async function runHeart(options: HeartOptions): Promise<void> {
  let witness = false
  const channel = new ChildChannel()
  const log = createLog('heart', { also: (line) => void (witness || channel.forwardLog(line)) })
  raisePriority(log)
  const systemd = await supervise(log)
  const identity = loadIdentity(options.directory)
  witness = identity.role === 'witness'
  const storage = new StorageWatch({
    probe: (onProgress) => probeWrite(options.directory, onProgress),
    logFault: () => node.consensus.status().storage,
    gossip: (data) => node.consensus.gossip(tagged(gossipTag.storage, data)),
    now: () => performance.now(),
  })
  const node: LocalNode = { id: identity.id, log, storage, consensus: undefined!, stopping: false }
  const credentials = new CredentialExchange(node, channel, new CredentialStore(options.directory))

  const peers = new Peers(node)
  const own: LocalReadiness = new LocalReadiness(node, peers, () => status.queue())
  const policy = new HandOverPolicy(node, peers, own)
  const comparer = new Comparer(node, peers, own)
  const lifecycle = new MemberLifecycle({ node, own, peers })
  const giveWay = new GiveWay({ node, peers, own, view: () => comparer.view() })
  const compareNodes = (): void => {
    if (!comparer.update()) return
    policy.checkComparison()
    node.groups?.look()
  }
  const measured = () => ({
    comparison: peers.comparison,
    gateways: comparer.gateways?.measurements(),
    cutOff: peers.cutOff,
    pairForecast: control.survivor?.forecast,
    restartedForWorker: child.restartedForWorker,
    behindIndex: own.catchUp.behindIndex,
    fork: forks.survey.view(),
  })
  const snapshots = new Snapshots(node)
  const control: VipControl = new VipControl({ node, peers, own, comparer, channel, pairChanged: () => status.queue() })
  const pair = () => control.survivor?.status
  const status = new StatusReporter({
    node,
    channel,
    lifecycle,
    pair,
    measured,
    serveAlone: () => control.override?.status,
  })
  const setReady = (ready: boolean, reason: string): void => {
    if (!own.setReady(ready, reason)) return
    if (!ready) policy.resign(reason)
    status.queue()
  }
  const received = (link: ChildLink, message: ToHeart): void => routeMessage(recipients, link, message)
  const child: ChildSupervisor = new ChildSupervisor({
    node,
    options,
    channel,
    own,
    peers,
    snapshots,
    received,
    setReady,
  })
  const shutdown = new Shutdown({ node, options, pair, systemd, child, peers, own, control, lifecycle })
  const forks: Forks = createForks(node, options.directory, shutdown)
  const failover = { own, policy, comparer, compareNodes, giveWay, peers, setReady }
  const recipients = { ...failover, forks, node, channel, snapshots, control, shutdown, credentials }

  // A witness is never ready, and consensus moves the leadership away from it.
  const checkReadiness = (): void => void (witness || policy.checkReadiness())
  const hooks = consensusHooks({ ...recipients, lifecycle, storage, status, checkReadiness }, witness)
  const tick = (): void => {
    if (!witness) own.catchUp.update()
    storage.tick()
    if (storage.isDamaged && channel.link !== undefined) snapshots.requestIfDue(channel.link, false)
    credentials.tick()
    forks.tick()
    lifecycle.tick()
    peers.updateTiming()
    giveWay.update(performance.now())
    peers.updateDynamicQuorum()
    peers.checkNetworks()
    comparer.announce()
    own.announce()
    node.groups?.look()
    node.groups?.repeat()
    control.tick()
    status.tick()
    checkReadiness()
  }

  shutdown.watchSignals()
  if (!witness) {
    // Imported here to keep them out of a witness's memory.
    const [manager, kernel] = await Promise.all([import('../vip/manager.ts'), import('../vip/prepare.ts')])
    child.leaseMap = (await import('../vip/fence/lease-map.ts')).createLeaseMap()
    node.vips = manager.createVipManager({
      log,
      leaseMap: child.leaseMap,
      quic: control.quic,
      presenceOf: (id) => peers.presenceOf(id),
      listenChange: (addresses) => channel.hold(addresses),
      sendDrainMessage: (data) => node.consensus?.gossip(tagged(gossipTag.drains, data)),
    })
    node.vips.onChange((vips) => {
      status.queue()
      own.measurement.vips(vips, performance.now())
      setImmediate(compareNodes)
    })
    await startProbes(node, peers, own, comparer)
    kernel.prepareKernel()
    await control.load()
  }
  if (options.stopOnStdinEnd === true) shutdown.watchStarter()
  node.consensus = await openConsensus({
    directory: options.directory,
    ...(options.listen === undefined ? {} : { listen: options.listen }),
    versions: { protocol: spokenProtocols, commandLevel, product: version.slice(0, maxProductLength) },
    oldestPeer,
    credentials: credentials.store,
    ...(!witness && { onRepair: (record) => auditRepair(options.directory, node.id, record) }),
    onFiles: (files) => storage.setFiles(files),
    hooks,
    log,
  })
  log('info', `${witness ? 'witness' : 'node'} ${node.id} is up`)
  if (!witness) {
    const left = endLeftoverChildren(options.directory)
    if (left.length > 0) log('warn', `ended what an earlier heart had left behind: ${left.join(', ')}`)
    child.start()
  }
  every(compareEveryMs, compareNodes)
  every(statusEveryMs, () => status.queue())
  every(tickMs, tick)
  every(sampleEveryMs, () => lifecycle.sample())
  every(aliveEveryMs, () => child.checkLiveness())
  await settleMemory(witness, log)
  void lifecycle.started().then(() => node.stopping || systemd.ready(() => node.vips?.works() ?? true))
}
