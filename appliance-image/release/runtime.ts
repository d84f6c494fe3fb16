/** Which Node.js a release ships. Traffic uses Node's own OpenSSL, which Debian's updates do not patch. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { compareVersions } from '../agent/version.ts'
import { repository, runtimePackage } from '../build/places.ts'
import { BuildFailure, run } from '../build/programs.ts'

export interface RuntimeOptions {
  readonly newestRuntime?: boolean
  readonly allowOutdatedRuntime?: boolean
}

export async function pinnedRuntime(): Promise<string> {
  const text = await readFile(join(repository, 'package.json'), 'utf8')
  return (JSON.parse(text) as { optionalDependencies: Record<string, string> }).optionalDependencies[runtimePackage]!
}

async function publishedVersions(): Promise<readonly string[]> {
  const text = await run('npm', ['view', runtimePackage, 'versions', '--json'])
  return [JSON.parse(text) as string | string[]].flat()
}

/**
 * The version to ship. Rejects with a `BuildFailure` if the same major version has a newer release that `options`
 * neither takes nor waives, or if the lookup fails.
 */
export async function chooseRuntime(
  pinned: string,
  { newestRuntime, allowOutdatedRuntime }: RuntimeOptions,
  lookUp: () => Promise<readonly string[]> = publishedVersions,
): Promise<string> {
  if (allowOutdatedRuntime) return pinned
  const waiver = `--allow-outdated-runtime builds with ${pinned}.`
  const versions = await lookUp().catch(({ message }: Error) => {
    throw new BuildFailure(`The newest Node.js could not be looked up. ${waiver}\n${message}`)
  })
  const sameMajor = new RegExp(`^${Number.parseInt(pinned, 10)}\\.\\d+\\.\\d+$`)
  const newest = [pinned, ...versions.filter((version) => sameMajor.test(version))].sort(compareVersions).at(-1)!
  if (newest === pinned || newestRuntime) return newest
  throw new BuildFailure(
    `Node.js ${newest} is available, but package.json pins ${pinned}. Update the pin, or add --newest-runtime to a security rebuild. ${waiver}`,
  )
}

/** Installs a version below `prefix`, and resolves with the folder of its package. */
export async function installRuntime(version: string, prefix: string): Promise<string> {
  const flags = ['--prefix', prefix, '--no-save', '--ignore-scripts', '--no-audit', '--no-fund']
  await run('npm', ['install', ...flags, `${runtimePackage}@${version}`])
  return join(prefix, 'node_modules', runtimePackage)
}
