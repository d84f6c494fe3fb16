/** How the fast tier runs: the files of one area share a process, and the static checks run beside them. */
import { matchesGlob } from 'node:path'
import type { Batch } from './batch.ts'
import { fastChecks, ringNeeds, sim } from './commands.ts'
import { inParallel, type Group } from './steps.ts'
import { filesOfTier, isBatched, isIsolated, sourceOf, testFiles } from './test-files.ts'

/**
 * The fast tier's batches, longest first. A file belongs to the first pattern that it matches. The files of one area
 * share a process, because they load the same modules. Each batch always has the same files in the same order.
 */
const fastBatches: readonly string[] = [
  'node/{api/routes/config/**,features/*/api{,.integration}.test.ts}',
  'node/api/**',
  'node/features/!(auth|abuse|cache|compression|cors|geo|login|waf)/**',
  'node/{cli,cluster/control-process}/**',
  'consensus/**',
  'node/traffic/proxy/{http,http1,http2,http3}/**',
  'node/traffic/proxy/{transport,tls,tcp,udp}/**',
  'node/traffic/proxy/**',
  'node/{config,import,state}/**',
  'cluster-tests/**',
  'node/features/{auth,abuse,cache,compression,cors,geo,login,waf}/**',
  'node/**',
  '**',
]

/** Batches that the fast tier runs at once. They wait more than half of their time. */
const fastConcurrency = 6

const fewerInputs: NodeJS.ProcessEnv = { HAECHI_FUZZ_SHARE: '0.1' }

/** The data plane's tests, which run on each transport. */
const proxyFiles = 'node/traffic/proxy/{,!(route|transport)/}*.test.ts'

function batchesOf(files: readonly string[], settings: Omit<Batch, 'files'>): Batch[] {
  const groups = Map.groupBy(files, (file) => fastBatches.find((pattern) => matchesGlob(file, pattern)))
  return fastBatches.flatMap((pattern) => (groups.has(pattern) ? [{ ...settings, files: groups.get(pattern)! }] : []))
}

/** Runs files in the batches of their areas. `bundled` is the environment in which programs run from their bundle. */
export function inBatches(files: readonly string[], bundled: NodeJS.ProcessEnv): Group {
  const env = { ...bundled, ...fewerInputs }
  const proxy = files.filter((file) => matchesGlob(file, proxyFiles))
  const needs = proxy.length === 0 ? '' : ringNeeds()
  const onRing =
    needs === ''
      ? batchesOf(proxy, { env, transport: 'io_uring' })
      : [{ name: 'the data plane on io_uring', steps: [], concurrency: 1, needs }]
  return { steps: [...batchesOf(files, { env, transport: 'net' }), ...onRing], concurrency: fastConcurrency }
}

export function fastTier(bundled: NodeJS.ProcessEnv): Group {
  const commands: Group = {
    steps: [...fastChecks, sim('seeds 1 to 100', '--seeds', '1..100', '--world', 'faults', '--jobs', '1')],
    concurrency: 2,
  }
  return { ...inParallel(inBatches(filesOfTier('fast'), bundled), commands), name: 'fast tier' }
}

/** The fuzz and property tests, with all their inputs. */
export function randomizedTests(env: NodeJS.ProcessEnv): Group {
  const files = testFiles().filter(
    (file) => isBatched(file) && /fast-check|HAECHI_SEED|inputCount/.test(sourceOf(file)),
  )
  return { name: 'randomized tests', steps: batchesOf(files, { env, transport: 'net' }), concurrency: 2 }
}

/** Runs chosen files in one process, with the settings of their tier. */
export function batchAsInTier(files: readonly string[], env: NodeJS.ProcessEnv): Batch {
  if (!files.every(isBatched)) return { files, env, isIsolated: files.every(isIsolated) }
  const transport = process.env['HAECHI_TRANSPORT'] === 'io_uring' ? 'io_uring' : 'net'
  return { files, transport, env: { ...fewerInputs, ...process.env, ...env } }
}
