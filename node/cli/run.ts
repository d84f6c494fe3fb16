/**
 * `haechi run --config FILE`: a standalone proxy. SIGHUP reloads the file (an invalid one changes nothing); SIGTERM and
 * SIGINT drain, and a second one exits at once.
 */
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { HostPort } from '../../consensus/transport/address.ts'
import { createDataPlane, type DataPlane } from '../child/data-plane.ts'
import { configureHeap } from '../child/heap.ts'
import { warningsOf } from '../config/submission/submission.ts'
import type { ConfigurationDocument, EffectiveDocument } from '../config/schema/document.ts'
import { poolsToCheck } from '../traffic/health/probe/udp-pools.ts'
import { StandaloneDiscovery } from '../traffic/discovery/standalone.ts'
import { FileService } from '../services/file-service.ts'
import { MemoryService } from '../services/memory/service.ts'
import { Peers } from '../services/peers.ts'
import { disabledListenersOf } from '../config/schema/effective.ts'
import { readFileDirectory } from '../services/files/directory.ts'
import { createLog, type Log } from '../observe/node-log/log.ts'
import { drainTimeoutMs } from '../observe/takeover/draining.ts'
import { forProxy } from '../traffic/forward/shared/listeners.ts'
import { ocspCheckFor, readCertificates, type ParsedPairs } from './commands/config/certificate-directory.ts'
import { serveCertificates } from './run-certificates.ts'
import { readConfiguration } from './run-config.ts'
import type { StandaloneState } from './run-metrics.ts'
import { deferReloads, onReopenSignals } from './run-signals.ts'
import { minSecretBytes, RunState } from './run-state.ts'
import { followRenames } from '../config/change/persistence-names.ts'
import { persistenceSecret } from '../state/sessions/keys.ts'
import { raiseThisThread } from '../traffic/proxy/worker/thread-priority.ts'
import type { ListenerCounters } from '../observe/counters.ts'
import type { ListenerFailure } from '../traffic/proxy/worker/worker-listeners.ts'
import { addressesOf } from '../config/values/listener-address.ts'
import { joinHostPort } from '../config/values/address.ts'
import type { Revision } from '../config/revision/revision.ts'

export interface RunOptions {
  /** Files and directories. The first one identifies the state directory and the disk cache. */
  readonly paths: readonly string[]
  /** Worker threads; default: one per core, within CPU and memory limits. */
  readonly workers?: number
  /** The operator's access log file, which is not rotated. Default: a rotated `access.log` in the working directory. */
  readonly accessLogPath?: string
  /** At least 16 bytes that authenticate cookies and identify clients. Default: `run-state.ts` keeps one. */
  readonly secretFile?: string
  /** Where the programs of script checks are; without it such checks fail. */
  readonly checksDirectory?: string
  /** Directory of certificates (`commands/config/certificate-directory.ts`); without it there are none. */
  readonly certificates?: string
  /** Directory of a rotating SVID (`run-svid.ts`). */
  readonly svid?: string
  /** Directory of the files that the document names. */
  readonly files?: string
  /** Where `/metrics` and `/health` are served; without it they are not. */
  readonly metricsAddress?: HostPort
  readonly log?: Log
}

/** How many listeners of a document listen, and how many do not. */
interface Applied {
  readonly listening: number
  readonly failed: number
}

const maxLoggedMembers = 1000

/** The document and the files that it names are loaded together or not at all. */
async function readWithFiles(options: RunOptions, active?: Revision) {
  const directory = await readFileDirectory(options.files)
  if ('error' in directory) return directory
  const read = await readConfiguration(options.paths, directory.files, active)
  return 'error' in read ? read : { ...read, ...directory }
}

function exitWithError(message: string): never {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}

/** Ends the process if the file is unreadable or too short. */
function readSecret(file: string): Buffer {
  let secret: Buffer
  try {
    secret = readFileSync(file)
  } catch (error) {
    exitWithError(`${file} cannot be read: ${(error as Error).message}`)
  }
  if (secret.length < minSecretBytes)
    exitWithError(
      `${file} is too short for a secret: it has ${secret.length} bytes, and ${minSecretBytes} are required`,
    )
  return secret
}

function ownName(): string {
  const name = hostname().toLowerCase()
  return name.replace(/[^a-z0-9-]/g, '-') || 'haechi'
}

function failuresOf({ name: listener, error, failedAddresses }: ListenerCounters): ListenerFailure[] {
  if (error === '') return []
  return failedAddresses?.map((address) => ({ listener, error, address })) ?? [{ listener, error }]
}

/** Logs the state of each listener. `served` lists those that need no cluster. */
function reportListeners(
  document: EffectiveDocument,
  served: ConfigurationDocument['listeners'],
  failures: readonly ListenerFailure[],
  log: Log,
): Applied {
  for (const { name, forward } of document.listeners.filter((listener) => !served.includes(listener))) {
    log('error', `listener ${name} is inactive: \`forward: ${forward}\` needs a cluster; remove it to use the proxy`)
  }
  for (const { listener, error } of failures) log('error', `listener ${listener} does not listen: ${error}`)
  const failed = Map.groupBy(failures, ({ listener }) => listener)
  let listening = 0
  for (const listener of served) {
    const { name, protocol, port, portEnd } = listener
    const open = addressesOf(listener, document)
      .filter((address) => !failed.get(name)?.some((failure) => (failure.address ?? address) === address))
      .map((address) => joinHostPort(address, port) + (portEnd === undefined ? '' : `-${portEnd}`))
    if (open.length === 0) continue
    listening++
    log('info', `listener ${name}: ${protocol} on ${open.join(', ')}`)
  }
  for (const { name } of disabledListenersOf(document)) log('info', `listener ${name}: disabled`)
  return { listening, failed: document.listeners.length - served.filter(({ name }) => !failed.has(name)).length }
}

/** Ends the process if the address cannot be bound. */
async function startMetrics(options: Parameters<typeof import('./run-metrics.ts').serveMetrics>[0]): Promise<void> {
  const { serveMetrics } = await import('./run-metrics.ts')
  const { formatHostPort } = await import('../../consensus/transport/address.ts')
  try {
    const address = await serveMetrics(options)
    options.log('info', `metrics and health on http://${formatHostPort(address)}`)
  } catch (error) {
    exitWithError(`--metrics: cannot listen on ${formatHostPort(options.address)}: ${(error as Error).message}`)
  }
}

/** Reads the certificates at the start, and ends the process if one is invalid. */
async function firstCertificates(
  directory: string | undefined,
  parsed: ParsedPairs,
): Promise<Exclude<ReturnType<typeof readCertificates>, { error: string }> | undefined> {
  if (directory === undefined) return undefined
  const certificates = readCertificates(directory, Date.now(), parsed, await ocspCheckFor(directory))
  return 'error' in certificates ? exitWithError(certificates.error) : certificates
}

/** Reads what a reload reads, and ends the process with code 1 if the reload would refuse it. */
export async function checkStandalone(options: RunOptions): Promise<void> {
  const read = await readWithFiles(options)
  if ('error' in read) exitWithError(read.error)
  await firstCertificates(options.certificates, new Map())
}

/** Resolves once the proxy serves, which it does until a signal ends it. An invalid file ends the process with code 1. */
export async function runStandalone(options: RunOptions): Promise<void> {
  const onReload = deferReloads()
  configureHeap()
  raiseThisThread()
  let onLogLine: ((line: string) => void) | undefined = undefined
  const log = options.log ?? createLog('haechi', { also: (line) => onLogLine?.(line) })
  const source = options.paths.join(', ')
  const first = await readWithFiles(options)
  if ('error' in first) exitWithError(first.error)
  const parsedPairs: ParsedPairs = new Map()
  const certificates = await firstCertificates(options.certificates, parsedPairs)
  const kept = new RunState(options.paths[0]!, log)
  let names = await kept.names(first.revision.expanded)
  const secret = options.secretFile === undefined ? await kept.secret() : readSecret(options.secretFile)
  const nodeId = ownName()
  /** Members added in the current second. */
  let newMembers = 0
  const plane: DataPlane = createDataPlane({
    nodeId,
    log,
    secret: persistenceSecret(secret, ''),
    sealer: undefined,
    cluster: undefined,
    configurationFile: resolve(options.paths[0]!),
    kept: await kept.records(),
    peers: new Peers(),
    reports: () => [{ id: nodeId, listeners: plane.listeners(), members: proxy.members() }],
    proxy: {
      ...(options.workers === undefined ? {} : { workers: options.workers }),
      ...(options.accessLogPath === undefined
        ? {}
        : { accessLogPath: options.accessLogPath, isAccessLogRotatedExternally: true }),
      failed: (reason) => {
        log('error', `the proxy failed: ${reason}`)
        process.exit(1)
      },
    },
    health: {
      ...(options.checksDirectory === undefined ? {} : { checksDirectory: options.checksDirectory }),
      onChange: (pool, member, state, detail) => {
        // The monitor logs changes. A line for every new member of a large site would overflow the log's buffer.
        if (detail === '' && newMembers++ < maxLoggedMembers)
          log('info', `member ${pool}/${member} is ${state}`, { detail })
      },
    },
    discovery: { results: () => discovery.results, publish: (updates) => discovery.publish(updates) },
    refreshMembers: () => discovery.refresh(),
  })
  const { proxy, services, health } = plane
  onLogLine = (line) => services.call('useLogLine', line.trimEnd())
  const fileService = services.get(FileService)
  let { files } = first
  fileService.use(files)
  setInterval(() => {
    if (newMembers > maxLoggedMembers) log('info', `${newMembers - maxLoggedMembers} more members were added`)
    newMembers = 0
    services.call('everySecond')
  }, 1000).unref()
  let revision = 0
  const applyHealthChecks = async (document: EffectiveDocument): Promise<void> => {
    health.configure(poolsToCheck(document))
    await health.configured()
    const healthOf = health.healthOf.bind(health)
    services.call('usePools', { revision, document, pools: document.pools, healthOf, health })
  }
  const discovery: StandaloneDiscovery = new StandaloneDiscovery({
    ...plane,
    log,
    apply: async (document) => {
      await proxy.applyMembers(forProxy(document))
      await applyHealthChecks(document)
    },
  })
  await plane.start()
  const tls = await serveCertificates(plane, options, certificates, parsedPairs, log)
  let active = first.revision
  const apply = (next: Revision): Promise<Applied> => {
    const document = next.expanded
    const warnings = [...warningsOf(next), ...services.get(MemoryService).warningsOf(next)]
    for (const { field, message } of warnings) log('warn', `${source}: ${field}: ${message}`)
    tls.checkUsage(document)
    names = followRenames(active.expanded, document, names)
    kept.keepNames(document, names)
    active = next
    return discovery.configure(next.effective, applyExpanded)
  }
  const applyExpanded = async (document: EffectiveDocument): Promise<Applied> => {
    const proxied = forProxy(document)
    const report = await proxy.apply(++revision, proxied, names)
    await services.wait('listen', document)
    const served = [...proxied.listeners, ...document.listeners.filter(({ protocol }) => protocol === 'dns')]
    const failures = [...report.failures, ...services.call('ownListeners').flat().flatMap(failuresOf)]
    await applyHealthChecks(document)
    return reportListeners(document, served, failures, log)
  }
  // Listeners accept clients before this has finished, so signals must drain from now on.
  const starting = apply(first.revision)
  let stopping = false
  const stop = async (): Promise<void> => {
    if (stopping) process.exit(1)
    stopping = true
    const drainMs = drainTimeoutMs(active.stored.failover)
    log('info', `draining, at most ${drainMs / 1000} s; a second signal ends it at once`)
    await starting
    discovery.stop()
    health.stop()
    await proxy.stop(drainMs)
    await services.wait('stop')
    await kept.written
    process.exit(0)
  }
  process.on('SIGTERM', () => void stop())
  process.on('SIGINT', () => void stop())
  const started = await starting
  if (started.listening === 0 && started.failed > 0) exitWithError('No listener could be started (see above).')

  let reading: Promise<void> = Promise.resolve()
  onReopenSignals(() => proxy.reopenAccessLog())
  process.on('SIGUSR2', () => {
    void services.wait('emptyCache').then(() => log('info', 'cache emptied'))
  })
  onReload(() => {
    // Reloads are serialized, so that a slow reload cannot overwrite a later one.
    reading = reading
      .then(tls.reload)
      .then(() => readWithFiles(options, active))
      .then(async (reloaded) => {
        if ('error' in reloaded) {
          const message = `${source} was not loaded; the previous configuration stays active`
          return log('error', message, { problems: reloaded.error })
        }
        // Files that are gone stay until the previous rules, which may need them, are replaced.
        fileService.use([...reloaded.files, ...files])
        const { failed } = await apply(reloaded.revision)
        fileService.use((files = reloaded.files))
        if (failed === 0) log('info', `configuration reloaded from ${source}`, { revision })
        else log('warn', `configuration partly reloaded from ${source}: listeners failed`, { revision, failed })
      })
  })

  if (options.metricsAddress === undefined) return
  const state = (): StandaloneState => ({
    revision,
    draining: stopping,
    certificates: tls.active(),
    discovery: discovery.sources,
  })
  await startMetrics({ address: options.metricsAddress, nodeId, plane, state, log })
}
