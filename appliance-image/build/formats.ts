/** Output formats and options of a build. */

export const formats = ['qcow2', 'raw', 'ova', 'vhdx', 'iso'] as const
export type Format = (typeof formats)[number]

export interface BuildOptions {
  /** Overrides the version in package.json, for update tests. */
  readonly version?: string | undefined
  /** A directory to copy over the root file system, for tests of broken releases. */
  readonly overlay?: string | undefined
  /** Fails unless Debian's packages have the versions in `packages.lock`. For releases. */
  readonly locked?: boolean | undefined
}
