/** Finds the test files, and tells the tier and the demands of each. Paths are relative to the project's root. */
import { globSync, readFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { demandsIn, type Demand } from '../../testing/demands.ts'
import { root } from './paths.ts'

export const tiers = ['fast', 'system', 'long'] as const
export type Tier = (typeof tiers)[number]

/** The system tier: files that need root, a browser or other programs, or that start many clusters. */
const systemFiles: readonly string[] = [
  '**/*.system.test.ts',
  'cluster-tests/{e2e,examples,import,interop}/**',
  'appliance-image/{firewall,build/bundle,first-boot/cluster}.test.ts',
  'node/{node,api/routes/users/provider}.test.ts',
  'consensus/recovery/{recovery,repair}.test.ts',
]

/** The integration tests that the gate runs besides those of the API, the proxy and consensus. */
export const gateIntegrationFiles: readonly string[] = [
  'node/{child/history-compressor,cli/commands/cluster/recover,config/parts}.test.ts',
  'node/features/{acme/service/manager,backups/service/transfer}.test.ts',
  'node/api/{auth/current-state,core/masking,routes/config/activation}.test.ts',
  'cluster-tests/docs/manual.test.ts',
]

/**
 * Integration tests need only Node and run like the fast tier. They are in the system tier because each takes several
 * CPU-seconds, for real workers, API servers or Raft logs.
 */
export const integrationFiles: readonly string[] = [
  ...gateIntegrationFiles,
  'node/cli/{cli,identity,pipeline,run}.test.ts',
  'node/changes/{every-writer,effects/soft-warnings}.test.ts',
  'node/{child/placement/moves,cluster/control-process/systemd,import/nginx/nginx,operations/updates/rolling}.test.ts',
  'node/config/skipped-parts.test.ts',
  'node/features/{buffering/filter/spooled-body,files/api,forecast/service/demand,tracing/service/proxy}.test.ts',
  'node/features/kubernetes/service/ingress/migration.test.ts',
  'node/api/{access,server,client/client,core/{change,document},live/{events,live}}.test.ts',
  'node/api/routes/{cluster/{cluster,session-table},config/{bgp-prepend,managed,schedules,watches}}.test.ts',
  'node/api/routes/config/{addresses,backup,certificates,certificates-openssl,change-effects,config,import,registrations}.test.ts',
  'node/api/routes/users/{api-tokens,second-factor,session}.test.ts',
  'node/traffic/proxy/{connections,member-health,control/proxy,filters/limits,pool/persistence,udp/udp}.test.ts',
  'node/traffic/proxy/http/{application-settings,exchange,real-members,reuse,strictness}.test.ts',
  'node/traffic/proxy/{http2/{node-http2,proxying},tcp/{layer4,proxy-tls},telemetry/{observer,request-tap}}.test.ts',
  'node/traffic/proxy/{tls/{identity,members,tls},transport/{key-updates,net,ring-safety,uring},worker/{worker,worker-table}}.test.ts',
  'node/traffic/{certificates/{ocsp,pkcs12},proxy/{listener/challenges,shared/descriptors,tcp/passthrough,warm-up/warm-up}}.test.ts',
  'consensus/{driver/{driver,preferred,replaced,snapshots},transport/transport}.test.ts',
  'cluster-tests/{fuzz/{api,proxy},history/linearizability,placement/simulation}.test.ts',
  'appliance-image/menu/recovery-sign-in.test.ts',
]

/** The tests that the gate runs on io_uring under the sanitizers, whatever their tier. */
export const gateSanitizedFiles: readonly string[] = [
  'node/traffic/proxy/transport/!(choose|keepalive|net|proxy-protocol|wildcard-datagrams).test.ts',
  'node/traffic/proxy/tls/{identity,members,tls}.test.ts',
]

/** The fast tier's one cluster start. */
const clusterStart = 'cluster-tests/e2e/start.test.ts'

export function testFiles(): string[] {
  return globSync('{messages,libc,consensus,vip,node,appliance-image,cluster-tests,testing,webui}/**/*.test.ts', {
    cwd: root,
  }).sort()
}

export const sourceOf = (file: string): string => readFileSync(join(root, file), 'utf8')
export const demandsOf = (file: string): Demand[] => demandsIn(sourceOf(file))
export const matchesAny = (file: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => matchesGlob(file, pattern))

/** A file that demands something of the machine is never in the fast tier. */
export function tierOf(file: string): Tier {
  if (file.endsWith('.long.test.ts')) return 'long'
  if (file === clusterStart) return 'fast'
  return matchesAny(file, [...systemFiles, ...integrationFiles]) || demandsOf(file).length > 0 ? 'system' : 'fast'
}

export const filesOfTier = (tier: Tier): string[] => testFiles().filter((file) => tierOf(file) === tier)

/** Whether a test file runs in one process with the others of its area. */
export const isBatched = (file: string): boolean => tierOf(file) === 'fast' || matchesAny(file, integrationFiles)

/** Whether a test file runs in a network namespace of its own. */
export function isIsolated(file: string): boolean {
  return !isBatched(file) && !demandsOf(file).includes('host-network')
}
