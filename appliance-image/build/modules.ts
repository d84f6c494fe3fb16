/** The npm packages that a release contains. */
import { existsSync } from 'node:fs'
import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Material } from './materials.ts'
import { repository, runtimeFolder, runtimePackage } from './places.ts'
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

/** The modules that run in production, as package-lock.json pins them, with the Node.js in the folder `runtime`. */
export async function productionModules(runtime: string = runtimeFolder): Promise<readonly NodeModule[]> {
  const lock = JSON.parse(await readFile(join(repository, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, LockedModule>
  }
  const node = JSON.parse(await readFile(join(runtime, 'package.json'), 'utf8')) as { version: string }
  return Object.entries(lock.packages)
    .filter(([path, { dev, devOptional }]) => path !== '' && !dev && !devOptional && existsSync(join(repository, path)))
    .map(([path, { version, license, dependencies = {}, optionalDependencies = {} }]) => ({
      path,
      name: path.slice(path.lastIndexOf('node_modules/') + 13),
      version: path === `node_modules/${runtimePackage}` ? node.version : version,
      licence: license,
      dependencies,
      optionalDependencies,
    }))
}

/** The production modules, a bundled rule set, and the libraries and fonts that Vite has built into the console. */
export async function shippedModules(): Promise<readonly Material[]> {
  const text = await readFile(join(repository, 'webui/dist/.vite/licenses.json'), 'utf8')
  const libraries = JSON.parse(text) as { name: string; version: string; identifier?: string }[]
  return [
    ...(await productionModules()),
    ...(await ruleSetMaterials()),
    ...libraries.map(({ name, version, identifier }) => ({ name, version, licence: identifier })),
  ]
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
