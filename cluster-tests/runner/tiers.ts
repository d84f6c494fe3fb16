/** What each test tier runs. docs/testing.md says what belongs where. */
import { globSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, matchesGlob } from 'node:path'
import { chooseTransport } from '../../node/proxy/transport/choose.ts'
import { faketimeLibrary } from '../image/slow-clock.ts'
import { hasNamespaces, type Batch } from './batch.ts'
import { findProgram } from '../../testing/find-program.ts'
import { bin, root } from './paths.ts'
import type { CommandStep, Group, Step } from './steps.ts'

export const tiers = ['fast', 'system', 'long'] as const
export type Tier = (typeof tiers)[number]

/** System tests that hold real leases or assert who leads. They run before the others, which keep both cores busy. */
const leaseFiles: readonly string[] = [
  'cluster-tests/e2e/{drain,drills,giving-up,networks,pair,live-drill,preferred,persistence,resumption}.test.ts',
  'cluster-tests/e2e/{overview,stalled-storage,client-resets}.test.ts',
  'cluster-tests/examples/{active-active,l4-direct,l4-nat,pair,cluster,dynamic-quorum}.test.ts',
  'cluster-tests/interop/{acme,direct-return,gslb,snmp,xds}.test.ts',
  'cluster-tests/{lab/*,drills/measure/probe}.test.ts',
  'cluster-tests/interop/{kubernetes,gateway-api}.test.ts',
  'node/{updates/cluster,forward/nat/forwarding,api/routes/config/address-probe}.test.ts',
  'vip/{kernel,virtual-mac,handover/syn-relay-kernel}.test.ts',
  'vip/{bgp/{bird,stray-packets},conflict/{detection-kernel,probes}}.test.ts',
]

/** The system tier: files that need root, a browser or other programs, or that start many clusters. */
const systemFiles: readonly string[] = [
  '**/*.system.test.ts',
  'cluster-tests/{e2e,examples,import,interop}/**',
  'appliance-image/{firewall,build/bundle,first-boot/cluster}.test.ts',
  'node/{node,api/routes/users/provider}.test.ts',
  'consensus/recovery/{recovery,repair}.test.ts',
  'appliance-image/menu/main.test.ts',
  ...leaseFiles,
]

/** They start first in their group, so that no core is idle while the last of them ends. */
const slowFiles: readonly string[] = [
  'cluster-tests/{package,release}/**',
  'cluster-tests/e2e/{drills,giving-up}.test.ts',
  '{node/node,node/updates/cluster,vip/kernel}.test.ts',
  'webui/browser/{access,draft,editors,operations,pages}.system.test.ts',
]

/** The tests of the console, the package and the releases. Each keeps a core busy, so only two run at once. */
const busyFiles = '{{webui,cluster-tests/{package,release}}/**,cluster-tests/e2e/{browser,setup,together}.test.ts}'

/** Its nodes keep both cores busy, so nothing runs beside it. */
const largeSite = 'cluster-tests/load/large-site/run.system.test.ts'

/** Its emulated machines lose their leases under other load. */
const vagrant = 'cluster-tests/image/debian/vagrant.long.test.ts'

/**
 * They install packages from the registry, or read the machine's network cards, so they cannot run in a network
 * namespace.
 */
const hostNetworkFiles = '{cluster-tests/{package,release,image},appliance-image/menu}/**'

/**
 * The fast tier's batches, longest first. A file belongs to the first pattern that it matches. The files of one area
 * share a process, because they load the same modules. Each batch always has the same files in the same order.
 */
const fastBatches: readonly string[] = [
  'node/{api/routes/config/**,features/*/api.test.ts}',
  'node/api/**',
  'node/{cli,heart}/**',
  'consensus/**',
  'node/proxy/{http,http1,http2,http3}/**',
  'node/proxy/{transport,tls,tcp,udp}/**',
  'node/proxy/**',
  'node/{config,import,state}/**',
  'cluster-tests/**',
  'node/features/{auth,abuse,cache,compression,cors,geo,login,waf}/**',
  'node/**',
  '**',
]

/** Batches that the fast tier runs at once. They wait more than half of their time. */
const fastConcurrency = 6

const fewerInputs: NodeJS.ProcessEnv = { HAECHI_FUZZ_SHARE: '0.1' }

/** The fast tier's one cluster start. */
const clusterStart = 'cluster-tests/e2e/start.test.ts'

/** The data plane's tests, which run on each transport. */
const proxyFiles = 'node/proxy/{,!(route|transport)/}*.test.ts'

/** The tier of a test file, by its path from the project's root. */
function tierOf(file: string): Tier {
  if (file.endsWith('.long.test.ts')) return 'long'
  return file !== clusterStart && systemFiles.some((pattern) => matchesGlob(file, pattern)) ? 'system' : 'fast'
}

/** All test files, from the project's root. */
function testFiles(): string[] {
  return globSync('{messages,libc,consensus,vip,node,appliance-image,cluster-tests,testing,webui}/**/*.test.ts', {
    cwd: root,
  }).sort()
}

/** Static checks. With several threads, the type checker evaluates the schemas' types once in each. */
const checkCommands: readonly CommandStep[] = [
  { name: 'types: node', argv: [bin('tsc'), '--noEmit', '--singleThreaded'] },
  { name: 'types: console', argv: [bin('tsc'), '--noEmit', '--singleThreaded', '-p', 'webui'] },
  { name: 'lint', argv: [bin('oxlint'), '--quiet'] },
  { name: 'format', argv: [bin('oxfmt'), '--check'] },
  { name: 'dead code', argv: [bin('knip'), '--no-progress'] },
]
export const checks: Group = { name: 'checks', steps: checkCommands, concurrency: 2 }

const script = (name: string, path: string, args: readonly string[], needs = ''): CommandStep => ({
  name,
  argv: [process.execPath, join(root, path), ...args],
  needs,
})
const sim = (name: string, ...args: string[]): CommandStep => script(`sim: ${name}`, 'cluster-tests/sim/main.ts', args)
const image = (name: string, ...args: string[]): CommandStep =>
  script(`image: ${name}`, 'appliance-image/main.ts', args, imageNeeds())

const inBackground = (step: CommandStep): CommandStep => ({ ...step, isBackground: true })
const inParallel = (...steps: readonly Step[]): Group => ({ steps, concurrency: steps.length })
const inOrder = (...steps: readonly Step[]): Group => ({ steps, concurrency: 1 })

const quicBuild = createRequire(import.meta.url)('../../node/proxy/transport/quic/build.cjs') as {
  missingHeaders(): string
}

function imageNeeds(more: readonly string[] = []): string {
  if (process.getuid?.() !== 0) return 'root'
  const programs = [
    'mmdebstrap',
    'qemu-system-x86_64',
    'grub-mkimage',
    'veritysetup',
    'genisoimage',
    'c++',
    'clang',
    ...more,
  ]
  const missing = programs.filter((name) => findProgram(name) === undefined)
  if (faketimeLibrary() === undefined) missing.push('libfaketime')
  if (quicBuild.missingHeaders() !== '') missing.push('libngtcp2-dev 1.11, libnghttp3-dev 1.8')
  return missing.join(', ')
}

function ringNeeds(): string {
  const { reason } = chooseTransport('io_uring')
  return reason === '' ? '' : `io_uring: ${reason}`
}

const isRandomized = (file: string): boolean => /fast-check|HAECHI_SEED/.test(readFileSync(join(root, file), 'utf8'))

/** Whether a test file runs in a network namespace of its own. */
export function isIsolated(file: string): boolean {
  return tierOf(file) !== 'fast' && !matchesGlob(file, hostNetworkFiles)
}

export interface TierOptions {
  /** The environment of the tests. */
  readonly env: NodeJS.ProcessEnv
  /** The fuzz tests try all their inputs, instead of a tenth. */
  readonly runsAllInputs: boolean
}

function batchesOf(files: readonly string[], settings: Omit<Batch, 'files'>): Batch[] {
  const groups = Map.groupBy(files, (file) => fastBatches.find((pattern) => matchesGlob(file, pattern)))
  return fastBatches.flatMap((pattern) => (groups.has(pattern) ? [{ ...settings, files: groups.get(pattern)! }] : []))
}

/** Runs each file in a process of its own. Without network namespaces, more than two at once could collide. */
function processPerFile(name: string, files: readonly string[], concurrency: number, env: NodeJS.ProcessEnv): Group {
  const isSlow = (file: string): number => Number(slowFiles.some((pattern) => matchesGlob(file, pattern)))
  const steps = files
    .toSorted((a, b) => isSlow(b) - isSlow(a))
    .map((file): Batch => ({ files: [file], env, isIsolated: isIsolated(file) }))
  return { name, steps, concurrency: hasNamespaces() ? concurrency : 2 }
}

function fastTier(files: readonly string[], { env: bundled, runsAllInputs }: TierOptions): Step[] {
  const env = runsAllInputs ? bundled : { ...bundled, ...fewerInputs }
  const proxy = files.filter((file) => matchesGlob(file, proxyFiles))
  const needs = ringNeeds()
  const onRing =
    needs === '' && proxy.length > 0
      ? batchesOf(proxy, { env, transport: 'io_uring' })
      : [{ name: 'the data plane on io_uring', steps: [], concurrency: 1, needs }]
  return [
    inParallel(
      { steps: [...batchesOf(files, { env, transport: 'net' }), ...onRing], concurrency: fastConcurrency },
      inOrder(...checkCommands, sim('seeds 1 to 100', '--seeds', '1..100', '--jobs', '1')),
    ),
  ]
}

function systemTier(files: readonly string[], { env }: TierOptions): Step[] {
  const holdsLeases = (file: string): boolean => leaseFiles.some((pattern) => matchesGlob(file, pattern))
  const busy = files.filter((file) => matchesGlob(file, busyFiles))
  const others = files.filter((file) => !holdsLeases(file) && !busy.includes(file) && file !== largeSite)
  const busyGroup = processPerFile('first boot, and package, release and browser tests', busy, 2, env)
  return [
    processPerFile('the large site', [largeSite], 1, env),
    inParallel(
      processPerFile('lab and kernel tests', files.filter(holdsLeases), 2, env),
      // Both write little to the disk, so they do not delay the Raft logs of the labs.
      inOrder(
        inBackground(sim('seeds 101 to 2000', '--seeds', '101..2000')),
        inBackground(image('the Debian package builds', 'deb')),
      ),
    ),
    inParallel(processPerFile('other system tests', others, 4, env), image('build', 'build', '--any-packages')),
    // The guest's timers run in real time: the less of a core it gets, the more of its CPU time they use up.
    { ...busyGroup, steps: [image('a first start, until the API responds', 'boot'), ...busyGroup.steps] },
  ]
}

function longTier(files: readonly string[], { env }: TierOptions): Step[] {
  const randomized = testFiles().filter((file) => tierOf(file) === 'fast' && isRandomized(file))
  return [
    image('build', 'build', '--any-packages'),
    image('three machines become a cluster, and the holder loses its power', 'test'),
    image('VIPs on bonds and VLANs', 'test-long', '--case', 'bonds-and-vlans'),
    script(
      'image: an appliance of the release updates to this one',
      'appliance-image/main.ts',
      ['test-long', '--case', 'from-release'],
      imageNeeds(['rauc', 'mksquashfs']),
    ),
    image('the Debian package builds', 'deb'),
    processPerFile('Vagrant', [vagrant], 1, env),
    processPerFile(
      'long tests',
      files.filter((file) => file !== vagrant),
      2,
      env,
    ),
    {
      name: 'randomized tests with a fresh seed',
      steps: batchesOf(randomized, { env, transport: 'net' }),
      concurrency: 2,
    },
    sim('two minutes of fresh seeds', '--minutes', '2'),
    sim('every mutant is caught', '--mutants'),
    script('the data plane under AddressSanitizer and UBSan', 'cluster-tests/sanitized.ts', [], ringNeeds()),
  ]
}

/** Runs chosen files in one process, with the settings of their tier. */
export function batchAsInTier(files: readonly string[], env: NodeJS.ProcessEnv): Batch {
  if (!files.every((file) => tierOf(file) === 'fast')) return { files, env, isIsolated: files.every(isIsolated) }
  const transport = process.env['HAECHI_TRANSPORT'] === 'io_uring' ? 'io_uring' : 'net'
  return { files, transport, env: { ...fewerInputs, ...process.env, ...env } }
}

/** Everything that a tier runs. */
export function stepOf(tier: Tier, options: TierOptions): Group {
  const files = testFiles().filter((file) => tierOf(file) === tier)
  const steps = { fast: fastTier, system: systemTier, long: longTier }[tier](files, options)
  return { ...inOrder(...steps), name: `${tier} tier` }
}
