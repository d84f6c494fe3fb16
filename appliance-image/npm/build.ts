/**
 * Builds dist/ for the npm package: bundled JavaScript, the console, the eBPF program, and the addons' sources. dist/
 * has the repository's layout, so every module finds its files at the same relative path.
 * An argument names an installation that needs its dependencies restored (see prepare.cjs).
 */
import { cp, readFile, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join, relative } from 'node:path'
import { bundle, nodePrograms } from '../build/bundle.ts'
import { buildDirectProgram } from '../build/direct-program.ts'
import { addLicences } from '../build/licences.ts'
import { productionModules } from '../build/modules.ts'
import { repository } from '../build/places.ts'
import { addons } from '../build/product.ts'
import { addLibraries } from './libraries.ts'

const output = join(repository, 'dist')
const require = createRequire(import.meta.url)
const addonSources = addons.flatMap(
  ({ folder }) => (require(join(repository, folder, 'build.cjs')) as { sources: readonly string[] }).sources,
)

await rm(output, { recursive: true, force: true })
await bundle(repository, nodePrograms, output)
for (const path of [join(repository, 'webui/dist'), ...addonSources]) {
  await cp(path, join(output, relative(repository, path)), { recursive: true })
}
await addLicences(output)
// An installation from a git URL runs this too, and must work without clang.
const programFault = buildDirectProgram(output)
if (programFault !== '' && process.env['npm_command'] === 'publish') throw new Error(programFault)
if (programFault !== '') console.error(`${programFault} Everything else works without it.`)
const { version } = JSON.parse(await readFile(join(repository, 'package.json'), 'utf8')) as { version: string }
await writeFile(join(output, 'package.json'), `${JSON.stringify({ version, type: 'module' }, null, 2)}\n`)

// With --ignore-scripts, some versions of npm run `prepare` but not `postpack`.
if (process.env['npm_command'] === 'pack' && process.env['npm_config_ignore_scripts'] !== 'true') {
  const manifest = require('./manifest.cjs') as { replace(nativePackages: Record<string, string>): void }
  manifest.replace(await addLibraries(output))
}

const [installation] = process.argv.slice(2)
if (installation !== undefined) {
  await rm(join(installation, 'node_modules'), { recursive: true, force: true, maxRetries: 10 })
  for (const { path } of await productionModules()) {
    await cp(join(repository, path), join(installation, path), { recursive: true, verbatimSymlinks: true })
  }
}
