/**
 * The data plane that a cluster node and `haechi run` share: proxy, services, health checks and discovery. Nothing is
 * started here. What needs a cluster is in `cluster-plane.ts`, so that `haechi run` does not load it.
 */
import { listenerSecretOpener } from '../traffic/certificates/listener-secrets.ts'
import { openPassword } from '../traffic/certificates/passwords.ts'
import type { ExpandedDocument } from '../config/schema/document.ts'
import { ActiveMembers, type ActiveMembersOptions } from '../traffic/discovery/active-members.ts'
import { DnsLookup } from '../traffic/discovery/dns-lookup.ts'
import { DnsWatcher } from '../traffic/discovery/dns-watcher.ts'
import { watchRegistrations } from '../traffic/discovery/registration/registration.ts'
import { SourceWatcher, type SourceWatcherOptions } from '../traffic/discovery/source-watcher.ts'
import type { Credentials } from '../traffic/discovery/source/connection.ts'
import type { Sources } from '../traffic/discovery/source/source.ts'
import * as features from '../features/services.ts'
import { KernelInterception } from '../traffic/forward/transparent/interception.ts'
import { createHealthMonitor, type HealthMonitorOptions } from '../traffic/health/monitor.ts'
import { startHealthThread } from '../traffic/health/thread/supervisor.ts'
import { BudgetService } from '../services/budget/service.ts'
import { ListenerChecks } from '../services/listener-checks/service.ts'
import { MemoryService } from '../services/memory/service.ts'
import { OverloadService } from '../services/overload/service.ts'
import { UncoveredClientsService } from '../services/uncovered-clients/service.ts'
import type { ListenerCounters } from '../observe/counters.ts'
import { createProxy } from '../traffic/proxy/control/manager.ts'
import type { ProxyOptions } from '../traffic/proxy/control/proxy.ts'
import { softLimit } from '../traffic/proxy/shared/descriptors.ts'
import { noMaterial, withCertificates, type Certificates, type TlsMaterial } from '../traffic/proxy/tls/material.ts'
import { QuicService } from '../services/quic-steering/service.ts'
import { RateService } from '../services/shared-rate-limits/service.ts'
import type { ServiceContext } from '../services/context.ts'
import { FileService } from '../services/file-service.ts'
import { Services, type ServiceClass, type ServicesOptions } from '../services/services.ts'

export const sharedServices: readonly ServiceClass<ServiceContext>[] = [
  BudgetService,
  FileService,
  ListenerChecks,
  MemoryService,
  OverloadService,
  UncoveredClientsService,
  ...Object.values(features),
  RateService,
  QuicService,
]

interface Options extends Omit<ServicesOptions, 'channels' | 'proxy' | 'supplyCertificates'> {
  readonly clusterServices?: readonly ServiceClass[]
  readonly proxy: Omit<ProxyOptions, 'nodeId' | 'log'>
  readonly health: Pick<HealthMonitorOptions, 'onChange' | 'afterSuccess' | 'checksDirectory'>
  readonly discovery: Pick<SourceWatcherOptions, 'results' | 'publish' | 'registrations'> &
    Pick<ActiveMembersOptions, 'nodeAddresses'>
  /** Applies the discovered members again. */
  refreshMembers(): void
}

export type DataPlane = Readonly<ReturnType<typeof createDataPlane>>

export function createDataPlane(options: Options) {
  const { nodeId, log, sealer, discovery, clusterServices = [] } = options
  const interception = new KernelInterception(log)
  const proxy = createProxy({
    ...options.proxy,
    nodeId,
    log,
    interception,
    persistenceSecret: options.secret,
    openSecrets: listenerSecretOpener(sealer, log),
    beforeDocument: (document) => services.wait('probeFiles', document),
    prepareDocument: (document) => services.prepare(document),
    onDocument: (document) => services.configure(document),
    extendTable: (document, table) => services.extendTable(document, table),
  })
  let stored = noMaterial
  const supplied = new Map<string, Certificates>()
  const deliverCertificates = (): Promise<void> => {
    const material = [...supplied.values()].reduce(withCertificates, stored)
    health.useCertificates(material)
    return proxy.setTlsMaterial(material)
  }
  const supplyCertificates = (owner: string, certificates: Certificates): Promise<void> => {
    supplied.set(owner, certificates)
    return deliverCertificates()
  }
  const context = { ...options, proxy, channels: proxy.channels, supplyCertificates }
  const services: Services = new Services([...sharedServices, ...clusterServices], context)
  const health = createHealthMonitor({
    ...options.health,
    log,
    startScheduler: startHealthThread,
    descriptors: softLimit(),
    openPassword: (password) => openPassword(password, sealer, 'check-password'),
    onWeight: (pool, member, percent) => proxy.setMemberWeight(pool, member, percent),
    onDemoted: (pool, member) => proxy.setDemoted(pool, member),
    onProbe: (pool, member, { success }) => proxy.setCheckResult(pool, member, success),
    onChange: (pool, member, state, detail) => {
      proxy.setMemberHealth(pool, member, state)
      services.call('healthChanged', pool)
      if (members.hasOverlap) options.refreshMembers()
      options.health.onChange(pool, member, state, detail)
    },
  })
  const members: ActiveMembers = new ActiveMembers({
    ...discovery,
    log,
    healthOf: health.healthOf.bind(health),
    onDeadline: () => options.refreshMembers(),
  })
  const dns = new DnsLookup()
  const dnsWatcher = new DnsWatcher({
    ...discovery,
    lookup: (...parameters) => dns.lookup(...parameters),
    probe: (pool, member, limitMs) => health.tryMember(pool, member, limitMs),
    membersAfterFailures: (pools) => proxy.membersAfterFailures(pools),
  })
  const sources = Object.assign({ registration: watchRegistrations }, ...services.call('sources')) as Sources
  let credentials: Credentials = { sealer, keyPairs: [], authorities: [] }
  const sourceWatcher = new SourceWatcher({ ...discovery, sources, log, credentials: () => credentials })
  return {
    interception,
    proxy,
    services,
    health,
    members,
    dns,
    /** The DNS resolvers and the connections of the discovery sources. */
    dependencies: () => [...dnsWatcher.dependencies(dns.contact), ...sourceWatcher.dependencies()],
    start: async (): Promise<void> => {
      await proxy.start()
      services.call('start')
    },
    /** Resolves the members' DNS names and runs the discovery sources. Undefined: stops doing so. */
    discover: (document: ExpandedDocument | undefined): void => {
      dnsWatcher.watch(document)
      sourceWatcher.watch(document)
    },
    useCertificates: (material: TlsMaterial): Promise<void> => {
      stored = material
      services.call('useCertificates', material)
      credentials = { sealer, keyPairs: material.keyPairs, authorities: material.authorities }
      return deliverCertificates()
    },
    keyPair: (name: string | undefined) => credentials.keyPairs.find((pair) => pair.name === name),
    /** The listeners that have sockets in this process. */
    listeners: (): ListenerCounters[] => [...proxy.listeners(), ...services.call('ownListeners').flat()],
  }
}
