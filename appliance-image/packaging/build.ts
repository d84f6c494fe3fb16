/** Builds one tree, and writes it as tar, deb and rpm. */
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { outputFolder } from '../build/places.ts'
import { run, step } from '../build/programs.ts'
import { currentRelease } from '../build/release.ts'
import { writeDeb } from './deb.ts'
import type { PackageFormat, PackageJob } from './format.ts'
import { writeRpm } from './rpm.ts'
import { writeTar } from './tar.ts'
import { buildTree } from './tree.ts'

const writers = { tar: writeTar, deb: writeDeb, rpm: writeRpm }

/** Resolves with the paths of the packages. Rejects with a `BuildFailure`. */
export async function buildHostPackages(
  formats: readonly PackageFormat[],
  version?: string,
  fast = false,
): Promise<string[]> {
  const release = await currentRelease(version)
  const output = resolve(outputFolder)
  await mkdir(output, { recursive: true })
  const tree = await mkdtemp(join(output, 'tree-'))
  try {
    await step('product', () => buildTree(tree, release))
    const files: string[] = []
    for (const format of new Set(formats))
      files.push(await step(format, () => writePackage(format, { tree, release, output, fast })))
    return files
  } finally {
    await rm(tree, { recursive: true, force: true })
  }
}

/** Resolves with the path of the package, and leaves `job.tree` unchanged. */
export async function writePackage(format: PackageFormat, job: PackageJob): Promise<string> {
  const scratch = await mkdtemp(join(dirname(job.tree), `${format}-`))
  try {
    await run('cp', ['-al', job.tree, join(scratch, 'tree')])
    return await writers[format]({ ...job, tree: join(scratch, 'tree') })
  } finally {
    await rm(scratch, { recursive: true, force: true })
  }
}
