/** `haechi run` for examples, interop tests and benchmarks. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { defaultWorkers } from './node-defaults.ts'
import { scratchDirectory, startProgram, type Owner, type Program } from './program.ts'

const cli: string = join(import.meta.dirname, '../../node/cli/main.ts')

export interface StandaloneOptions {
  /** Default: `defaultWorkers`, or one on a `core`. */
  readonly workers?: number
  /** For benchmarks: the only core that it may use. */
  readonly core?: number
  /** The network namespace to run in. Default: that of this process. */
  readonly namespace?: string
  /** Further arguments of `haechi run`. */
  readonly arguments?: readonly string[]
  /** The source tree of a release. Default: this one. */
  readonly checkout?: { readonly directory: string; readonly node: string } | undefined
  /** Of the configuration file, which identifies a disk cache. Default: a new one. */
  readonly directory?: string
  /** The working directory, where relative log paths start. Default: that of the test. */
  readonly cwd?: string
}

export interface Standalone extends Program {
  /** The configuration file, which SIGHUP reloads. */
  readonly file: string
}

/** Runs a configuration (a document or its YAML) until `owner` ends, and waits until all listeners are open. */
export async function startHaechi(
  owner: Owner,
  configuration: object | string,
  options: StandaloneOptions = {},
): Promise<Standalone> {
  const { checkout, core, namespace, cwd = process.cwd(), workers = core === undefined ? defaultWorkers : 1 } = options
  const directory = options.directory ?? scratchDirectory(owner)
  const isText = typeof configuration === 'string'
  const file = join(directory, isText ? 'haechi.yaml' : 'haechi.json')
  writeFileSync(file, isText ? configuration : JSON.stringify({ haechi: 1, ...configuration }))
  const main = checkout === undefined ? cli : join(checkout.directory, 'node/cli/main.ts')
  const args = [main, 'run', '--config', file, '--workers', String(workers), ...(options.arguments ?? [])]
  const env = { ...process.env, CACHE_DIRECTORY: join(directory, 'cache'), STATE_DIRECTORY: join(directory, 'state') }
  const program = startProgram(owner, checkout?.node ?? process.execPath, args, { core, cwd, env, namespace })
  // A clean stop would wait for the connections that a test has left open.
  owner.teardown(() => program.stop('SIGKILL'))
  const { listeners = [] } = (isText ? parse(configuration) : configuration) as { listeners?: { name: string }[] }
  await program.until('Haechi listens', () =>
    listeners.every(({ name }) => program.output().includes(`listener ${name}: `)),
  )
  return { ...program, file }
}
