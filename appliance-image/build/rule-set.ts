/** Bundles the unpacked release of Core Rule Set 4 that HAECHI_IMAGE_CRS names, as an archive to upload. */
import { existsSync } from 'node:fs'
import { mkdir, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Material } from './materials.ts'
import { BuildFailure, run } from './programs.ts'

const chosenFolder: string = process.env['HAECHI_IMAGE_CRS'] ?? ''
/** The WAF's finding names this path. */
const archivePath = 'usr/lib/haechi/crs4.tar.gz'
const required = ['LICENSE', 'crs-setup.conf.example', 'rules']
const optional = ['crs-setup.conf', 'plugins']

/** Rejects with a `BuildFailure` unless the folder has version 4. */
async function versionIn(folder: string): Promise<string> {
  const first = 'rules/REQUEST-901-INITIALIZATION.conf'
  const missing = [...required, first].find((name) => !existsSync(join(folder, name)))
  if (missing !== undefined) throw new BuildFailure(`HAECHI_IMAGE_CRS: ${folder} has no ${missing}.`)
  const text = await readFile(join(folder, first), 'latin1')
  const version = /^SecComponentSignature "OWASP_CRS\/(4\.[\w.-]+)"/m.exec(text)?.[1]
  if (version === undefined)
    throw new BuildFailure(`HAECHI_IMAGE_CRS: ${folder} is not version 4 of the Core Rule Set.`)
  return version
}

/** The same files give the same archive. The installed rule set stays as it is, so an update changes no site. */
export async function addRuleSet(tree: string, folder: string = chosenFolder): Promise<void> {
  if (folder === '') return
  await versionIn(folder)
  const archive = join(tree, archivePath)
  const names = [...required, ...optional.filter((name) => existsSync(join(folder, name)))]
  const reproducible = ['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX']
  // Plugins are often linked into the folder, and an upload's links are skipped.
  const withoutLinks = ['--dereference', '--hard-dereference']
  await mkdir(dirname(archive), { recursive: true })
  await run('tar', ['-czf', archive, ...reproducible, ...withoutLinks, '-C', folder, ...names])
}

/** For the bill of materials. */
export async function ruleSetMaterials(folder: string = chosenFolder): Promise<Material[]> {
  if (folder === '') return []
  const version = await versionIn(folder)
  const purl = `pkg:github/coreruleset/coreruleset@v${version}`
  return [{ name: 'coreruleset', version, licence: 'Apache-2.0', purl }]
}
