/** The npm packages that a release contains. */
import { existsSync } from 'node:fs'
import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Material } from './materials.ts'
import { repository, runtimeFolder, runtimePackage } from './places.ts'
import { BuildFailure, run } from './programs.ts'
import { ruleSetMaterials } from './rule-set.ts'

type Versions = Readonly<Record<string, string>>

interface LockedModule {
  readonly version: string
  readonly license?: string
  readonly dev?: boolean
  readonly devOptional?: boolean
  readonly dependencies?: Versions
  readonly optionalDependencies?: Versions
}

export interface NodeModule extends Material {
  /** Folder below the repository: `node_modules/ws`. */
  readonly path: string
  readonly dependencies: Versions
  readonly optionalDependencies: Versions
}

/** The entries of package-lock.json that are installed, by path. */
async function lockedModules(): Promise<[string, LockedModule][]> {
  const lock = JSON.parse(await readFile(join(repository, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, LockedModule>
  }
  return Object.entries(lock.packages).filter(([path]) => path !== '' && existsSync(join(repository, path)))
}

function nodeModule(path: string, locked: LockedModule): NodeModule {
  const { version, license, dependencies = {}, optionalDependencies = {} } = locked
  const name = path.slice(path.lastIndexOf('node_modules/') + 13)
  return { path, name, version, licence: license, dependencies, optionalDependencies }
}

/** The modules that run in production, as package-lock.json pins them, with the Node.js in the folder `runtime`. */
export async function productionModules(runtime: string = runtimeFolder): Promise<readonly NodeModule[]> {
  const { version } = JSON.parse(await readFile(join(runtime, 'package.json'), 'utf8')) as { version: string }
  return (await lockedModules())
    .filter(([, { dev, devOptional }]) => !dev && !devOptional)
    .map(([path, module]) =>
      nodeModule(path, path === `node_modules/${runtimePackage}` ? { ...module, version } : module),
    )
}

/** The libraries and fonts that Vite has built into the console. */
export async function consoleModules(): Promise<readonly NodeModule[]> {
  const text = await readFile(join(repository, 'webui/dist/.vite/licenses.json'), 'utf8')
  const installed = (await lockedModules()).map(([path, module]) => nodeModule(path, module))
  return (JSON.parse(text) as { name: string; version: string }[]).map(({ name, version }) => {
    const module = installed.find((one) => one.name === name && one.version === version)
    if (module === undefined)
      throw new BuildFailure(`The console contains ${name} ${version}, but package-lock.json does not. Run npm ci.`)
    return module
  })
}

/** Entries of `process.versions` that number an interface or a standard, not a library. */
const notLibraries = new Set(['modules', 'napi', 'unicode'])
/** The names by which vulnerability databases know a library. */
const libraryNames: Versions = { ares: 'c-ares', uv: 'libuv' }

/** Node.js and the libraries that are built into it, such as OpenSSL, as the shipped binary reports them. */
export async function runtimeLibraries(): Promise<readonly Material[]> {
  const text = await run(join(runtimeFolder, 'bin/node'), ['-p', 'JSON.stringify(process.versions)'])
  return Object.entries(JSON.parse(text) as Versions)
    .filter(([key, version]) => version !== '' && !notLibraries.has(key))
    .map(([key, version]) => {
      const name = libraryNames[key] ?? key
      return { name, version, licence: undefined, purl: `pkg:generic/${name}@${encodeURIComponent(version)}` }
    })
}

/** The production modules, the libraries inside Node.js, a bundled rule set, and the console's libraries and fonts. */
export async function shippedModules(): Promise<readonly Material[]> {
  return (await Promise.all([productionModules(), runtimeLibraries(), ruleSetMaterials(), consoleModules()])).flat()
}

/** Files of modules that only developers read. Licences stay. */
const unwanted =
  /\.(map|d\.[cm]?ts|markdown|flow)$|(^|\/)(readme|changelog|history|security|contributing)(\.md)?$|(^|\/)(test|tests|__tests__|example|examples|benchmark|benchmarks|\.github|coverage)(\/|$)|^(deps|src|vendor|doc)\/.*\.(cc?|cpp|h|hh|inc|md)$/i

/** Copies a module to the same path below `root`. `omitted` matches further paths inside it to leave out. */
export async function copyModule({ path }: NodeModule, root: string, omitted: RegExp): Promise<void> {
  const from = join(repository, path)
  await cp(from, join(root, path), {
    recursive: true,
    dereference: true,
    filter: (source) => {
      const inside = source.slice(from.length + 1)
      // Nested modules are in the list themselves.
      return inside !== 'node_modules' && !unwanted.test(inside) && !omitted.test(inside)
    },
  })
}
