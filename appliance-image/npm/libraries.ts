/**
 * Puts the libraries that cannot be bundled into the tarball, in their locked versions. As dependencies, npm would run
 * their install scripts and check them against the user's Node, on which Haechi does not run.
 */
import { packagesLeftAlone } from '../build/bundle.ts'
import { copyModule, productionModules, type NodeModule } from '../build/modules.ts'

/** The product loads files of these with `createRequire`, which the bundler does not follow. */
const requiredPackages = ['mmdb-lib', 'quickjs-wasi']

const omitted = /\.[cm]?ts$|\.test\.|(^|\/)\.|^(docs?|fixtures)$|^prebuilds\/(?!linux-(x64|arm64)(\/|$))|\.musl\.node$/

/** The modules that the bundles load from files, with their dependencies. */
export function unbundledModules(modules: readonly NodeModule[]): readonly NodeModule[] {
  const found = new Set(modules.filter(({ name }) => packagesLeftAlone.test(name) || requiredPackages.includes(name)))
  for (const { path, dependencies } of found) {
    for (const module of modules) {
      const parent = module.path.slice(0, -`node_modules/${module.name}`.length)
      if (Object.hasOwn(dependencies, module.name) && `${path}/`.startsWith(parent)) found.add(module)
    }
  }
  return [...found]
}

/**
 * Copies those modules below `output`.
 * @returns the packages with their native code for each architecture, which npm must still install
 */
export async function addLibraries(output: string): Promise<Record<string, string>> {
  const unbundled = unbundledModules(await productionModules())
  for (const module of unbundled) await copyModule(module, output, omitted)
  const optional = unbundled.flatMap(({ optionalDependencies }) => Object.entries(optionalDependencies))
  return Object.fromEntries(optional.filter(([name]) => /-linux-(x64|arm64)$/.test(name)))
}
