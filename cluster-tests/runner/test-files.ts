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
  return matchesAny(file, systemFiles) || demandsOf(file).length > 0 ? 'system' : 'fast'
}

export const filesOfTier = (tier: Tier): string[] => testFiles().filter((file) => tierOf(file) === tier)

/** Whether a test file runs in a network namespace of its own. */
export function isIsolated(file: string): boolean {
  return tierOf(file) !== 'fast' && !demandsOf(file).includes('host-network')
}
