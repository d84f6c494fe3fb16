/** Collects the licence texts of everything that a package contains, from the files that the dependencies ship. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Material } from './materials.ts'
import { consoleModules, productionModules } from './modules.ts'
import { repository, runtimeFolder, runtimePackage } from './places.ts'
import { BuildFailure } from './programs.ts'

/** The folder of the licence texts, below the product. Not in /usr/share/doc, which container images leave out. */
export const licenceFolder = 'licenses'

const licenceFile = /^(licen[cs]e|notice|copying)(?!.*\.([cm]?[jt]sx?|map|json)$)/i

/** The paths of the licence files in `folder`, including those of vendored code, but not of nested modules. */
async function licenceFiles(folder: string, below = ''): Promise<string[]> {
  const paths: string[] = []
  for (const entry of await readdir(join(folder, below), { withFileTypes: true })) {
    const path = join(below, entry.name)
    if (entry.isFile() && licenceFile.test(entry.name)) paths.push(path)
    if (entry.isDirectory() && entry.name !== 'node_modules') paths.push(...(await licenceFiles(folder, path)))
  }
  return paths.toSorted()
}

/**
 * All licence texts of the package in `folder`, under one heading. A package without any is listed with the licence
 * that it declares. Rejects with a `BuildFailure` if that package is Node.js, whose text covers all its libraries.
 */
export async function licenceText({ name, version, licence }: Material, folder: string): Promise<string> {
  const heading = `${name} ${version}\nDeclared licence: ${licence ?? 'none'}\n`
  const paths = await licenceFiles(folder)
  if (paths.length === 0) {
    if (name === runtimePackage) throw new BuildFailure(`Node.js cannot be shipped: ${folder} has no LICENSE.`)
    return `${heading}\nThe package contains no licence text.\n`
  }
  const texts = await Promise.all(
    paths.map(async (path) => `--- ${path} ---\n\n${await readFile(join(folder, path), 'utf8')}`),
  )
  return [heading, ...texts].join('\n')
}

/** Writes one file below `product` for Node.js, and for each library and font of the server and the console. */
export async function addLicences(product: string): Promise<void> {
  await mkdir(join(product, licenceFolder), { recursive: true })
  for (const module of [...(await productionModules()), ...(await consoleModules())]) {
    const folder = module.name === runtimePackage ? runtimeFolder : join(repository, module.path)
    const file = `${module.name.replace('@', '').replace('/', '-')}-${module.version}.txt`
    await writeFile(join(product, licenceFolder, file), await licenceText(module, folder))
  }
}
