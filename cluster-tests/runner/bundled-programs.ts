/**
 * Bundles the product's programs for one test run. Tests start thousands of processes and threads, and each loads
 * several times faster from a bundle. `use-bundle.cjs` redirects their entry points, so tests keep naming the source
 * files.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { rolldown } from 'rolldown'
import { nodePrograms, packagesLeftAlone, reflectFirst } from '../../appliance-image/build/bundle.ts'
import { cacheFolder, root } from './paths.ts'

/** Builds the bundle, which lasts until this process exits. Returns the environment in which programs use it. */
export async function bundlePrograms(): Promise<NodeJS.ProcessEnv> {
  mkdirSync(cacheFolder, { recursive: true })
  const folder = mkdtempSync(join(cacheFolder, 'programs-'))
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
  const build = await rolldown({
    cwd: root,
    input: Object.fromEntries(nodePrograms.map((path) => [path, join(root, path)])),
    platform: 'node',
    external: packagesLeftAlone,
    preserveEntrySignatures: false,
    logLevel: 'silent',
    plugins: [reflectFirst, { name: 'source-paths', transform: (code, id) => withSourcePaths(code, id) }],
  })
  await build.write({ dir: folder, format: 'esm', entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' })
  await build.close()
  const preload = `--require ${JSON.stringify(join(import.meta.dirname, 'use-bundle.cjs'))}`
  return { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`.trim(), TEST_PROGRAMS: folder }
}

/** A bundled module finds other programs, addons and files where its source would. */
function withSourcePaths(code: string, path: string): string | null {
  if (!path.endsWith('.ts') || !code.includes('import.meta.')) return null
  return code
    .replaceAll('import.meta.main', `(process.argv[1] === ${JSON.stringify(path)})`)
    .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href))
    .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
}
