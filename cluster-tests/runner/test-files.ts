/** Finds the test files, and tells the tier and the demands of each. Paths are relative to the project's root. */
import { globSync, readFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { demandsIn, type Demand } from '../../testing/demands.ts'
import { root } from './paths.ts'

export const tiers = ['fast', 'system', 'long'] as const
export type Tier = (typeof tiers)[number]

/** The tests that the gate runs on io_uring under the sanitizers, whatever their tier. */
export const gateSanitizedFiles: readonly string[] = [
  'node/traffic/proxy/transport/!(choose|keepalive|net.integration|proxy-protocol|wildcard-datagrams).test.ts',
  'node/traffic/proxy/tls/{identity,members,tls}.integration.test.ts',
]

export function testFiles(): string[] {
  return globSync('{messages,libc,consensus,vip,node,appliance-image,cluster-tests,testing,webui}/**/*.test.ts', {
    cwd: root,
  }).sort()
}

export const sourceOf = (file: string): string => readFileSync(join(root, file), 'utf8')
export const demandsOf = (file: string): Demand[] => demandsIn(sourceOf(file))
export const matchesAny = (file: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => matchesGlob(file, pattern))

/** Only the end of a file's name decides. Integration tests need only Node, but take several CPU-seconds each. */
export function tierOf(file: string): Tier {
  if (file.endsWith('.long.test.ts')) return 'long'
  return /\.(system|integration)\.test\.ts$/.test(file) ? 'system' : 'fast'
}

export const filesOfTier = (tier: Tier): string[] => testFiles().filter((file) => tierOf(file) === tier)

/** Whether a test file runs in one process with the others of its area. */
export const isBatched = (file: string): boolean => tierOf(file) === 'fast' || file.endsWith('.integration.test.ts')

/** Whether a test file runs in a network namespace of its own. */
export function isIsolated(file: string): boolean {
  return !isBatched(file) && !demandsOf(file).includes('host-network')
}
