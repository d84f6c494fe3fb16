/** What each test tier runs. docs/testing.md says what belongs where. */
import { globSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, matchesGlob } from 'node:path'
import { chooseTransport } from '../../node/proxy/transport/choose.ts'
import { faketimeLibrary } from '../image/slow-clock.ts'
import { findProgram } from './find-program.ts'
import { bin, root, type CommandStep, type Step } from './steps.ts'

export const tiers = ['fast', 'system', 'long'] as const
export type Tier = (typeof tiers)[number]

/** System tests that hold real leases or assert who leads. They run before the others, which keep both cores busy. */
const leaseFiles: readonly string[] = [
  'cluster-tests/e2e/{drain,drills,giving-up,networks,pair,live-drill,preferred,persistence,resumption}.test.ts',
  'cluster-tests/e2e/{overview,stalled-storage}.test.ts',
  'cluster-tests/examples/{active-active,l4-direct,l4-nat,pair,cluster,dynamic-quorum}.test.ts',
  'cluster-tests/interop/{acme,direct-return,gslb}.test.ts',
  'cluster-tests/{lab/*,drills/measure/probe}.test.ts',
  'cluster-tests/interop/kubernetes.test.ts',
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

/** The console's tests. They keep both cores busy, while the other system tests mostly wait. */
const browserFiles = 'webui/**'

/** Files that the fast tier runs at once. The long ones wait about half of their time, so four fill two cores. */
const fastConcurrency = 4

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
  return globSync('{messages,consensus,vip,node,appliance-image,cluster-tests,testing,webui}/**/*.test.ts', {
    cwd: root,
  }).sort()
}

/** Static checks: what `npm run check` runs. */
export const checks: readonly CommandStep[] = [
  { name: 'types: node', argv: [bin('tsc'), '--noEmit'] },
  { name: 'types: console', argv: [bin('tsc'), '--noEmit', '-p', 'webui'] },
  { name: 'lint', argv: [bin('oxlint'), '--quiet'] },
  { name: 'format', argv: [bin('oxfmt'), '--check'] },
  { name: 'dead code', argv: [bin('knip'), '--no-progress'] },
]

const script = (name: string, path: string, args: readonly string[], needs = ''): CommandStep => ({
  name,
  argv: [process.execPath, join(root, path), ...args],
  needs,
})
const sim = (name: string, ...args: string[]): CommandStep => script(`sim: ${name}`, 'cluster-tests/sim/main.ts', args)
const image = (name: string, ...args: string[]): CommandStep =>
  script(`image: ${name}`, 'appliance-image/main.ts', args, imageNeeds())

const inBackground = (step: CommandStep): CommandStep => ({ ...step, isBackground: true })
const inParallel = (...lanes: readonly (readonly Step[])[]): Step => ({ lanes })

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

/** The steps of a tier, in order. */
export function stepsOf(tier: Tier): readonly Step[] {
  const all = testFiles()
  const files = all.filter((file) => tierOf(file) === tier)
  if (tier === 'fast') {
    const proxy = files.filter((file) => matchesGlob(file, proxyFiles))
    return [
      ...checks,
      inParallel(
        [
          { name: 'unit and property tests', files, concurrency: fastConcurrency, transport: 'net' },
          {
            name: 'the data plane on io_uring',
            files: proxy,
            concurrency: fastConcurrency,
            transport: 'io_uring',
            needs: ringNeeds(),
          },
        ],
        [inBackground(sim('seeds 1 to 1000', '--seeds', '1..1000'))],
      ),
    ]
  }
  if (tier === 'system') {
    const holdsLeases = (file: string): boolean => leaseFiles.some((pattern) => matchesGlob(file, pattern))
    const browser = files.filter((file) => matchesGlob(file, browserFiles))
    const others = files.filter((file) => !holdsLeases(file) && !browser.includes(file))
    return [
      { name: 'lab and kernel tests', files: files.filter(holdsLeases), concurrency: 2 },
      inParallel(
        [{ name: 'other system tests', files: others, concurrency: 2 }],
        // The virtual machine has one processor. It keeps the normal priority, because its watchdogs run in real time.
        [
          inBackground(image('build', 'build', '--any-packages')),
          image('a first start, until the API responds', 'boot'),
        ],
      ),
      inParallel(
        [{ name: 'browser tests', files: browser, concurrency: 2 }],
        [
          inBackground(image('the Debian package builds', 'deb')),
          inBackground(sim('seeds 1001 to 2000', '--seeds', '1001..2000')),
        ],
      ),
    ]
  }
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
    { name: 'long tests', files, concurrency: 2 },
    {
      name: 'randomized tests with a fresh seed',
      files: all.filter((file) => tierOf(file) === 'fast' && isRandomized(file)),
      concurrency: 2,
      transport: 'net',
    },
    sim('two minutes of fresh seeds', '--minutes', '2'),
    sim('every mutant is caught', '--mutants'),
    script('the data plane under AddressSanitizer and UBSan', 'cluster-tests/sanitized.ts', [], ringNeeds()),
  ]
}
