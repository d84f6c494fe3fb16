/** What the writers of the three formats have in common. Pure. */
import type { Release } from '../build/release.ts'

export const packageFormats = ['tar', 'deb', 'rpm'] as const
export type PackageFormat = (typeof packageFormats)[number]

export interface PackageJob {
  /** Hard links to the tree, alone in a scratch folder. A writer may add and move files, but not edit them. */
  readonly tree: string
  readonly release: Release
  readonly output: string
  /** Whether to compress as little as possible, for tests. */
  readonly fast: boolean
}

/** In dpkg and rpm, a tilde sorts a pre-release before its release. */
export const packageVersion = (version: string): string => version.replace('-', '~')

export const summary = 'High-availability cluster of load balancers'
export const description = `Two nodes and a small witness, one virtual IP, a web console, no single point
of failure. Balances HTTP, TCP, UDP and TLS. A node answers for a virtual IP
only while a lease from the majority says so, and the kernel enforces it.
The package has its own Node.js below /usr/lib/haechi and needs no other.`
