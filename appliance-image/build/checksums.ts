/** The signed list of a release's checksums. */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { copyFile, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { certificateFile, sign } from './keys.ts'

async function sha256(file: string): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer)
  return hash.digest('hex')
}

/** Writes SHA256SUMS for the files in `folder` whose names start with `prefix`, its signature, and the certificate. */
export async function writeChecksums(folder: string, prefix = ''): Promise<void> {
  const names = (await readdir(folder))
    .filter((name) => name.startsWith(prefix) && !/^SHA256SUMS$|\.(sha256|sig|crt)$/.test(name))
    .toSorted()
  const lines = await Promise.all(names.map(async (name) => `${await sha256(join(folder, name))}  ${name}\n`))
  const file = join(folder, 'SHA256SUMS')
  await writeFile(file, lines.join(''))
  await sign(file)
  await copyFile(certificateFile, join(folder, 'signing.crt'))
}
