/** Remembers which shards have passed on the current files, so that `npm run test:all` can be resumed. */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A hash of all files that git does not ignore, committed or not. Undefined outside a repository. */
function hashTree(root: string): string | undefined {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const listed = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity })
  if (listed.status !== 0) return undefined
  const hash = createHash('sha256')
  for (const file of listed.stdout.split('\0').sort()) {
    const stats = lstatSync(join(root, file), { throwIfNoEntry: false })
    if (stats?.isFile() === true) hash.update(`${file}\0${stats.size}\0`).update(readFileSync(join(root, file)))
  }
  return hash.digest('hex')
}

export class PassedShards {
  readonly #root: string
  readonly #folder: string
  readonly #tree: string | undefined

  /** `folder` gets one file for each passed shard, which holds the hash of the tree at `root`. */
  constructor(root: string, folder: string) {
    this.#root = root
    this.#folder = folder
    this.#tree = hashTree(root)
  }

  has(shard: string): boolean {
    const file = join(this.#folder, shard)
    return existsSync(file) && readFileSync(file, 'utf8') === this.#tree
  }

  /** Records nothing if a file has changed since the run began, because the shard may have tested either version. */
  add(shard: string): void {
    if (this.#tree === undefined || hashTree(this.#root) !== this.#tree) return
    mkdirSync(this.#folder, { recursive: true })
    writeFileSync(join(this.#folder, shard), this.#tree)
  }

  delete(shard: string): void {
    rmSync(join(this.#folder, shard), { force: true })
  }
}
