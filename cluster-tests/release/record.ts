/** Records the public surface of a release in `surfaces/VERSION.json`. See README.md for the command. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { checkOut, unavailableReason } from './checkout.ts'
import { formatSurface } from './facts.ts'

const version: string = process.argv[2] ?? ''
const refusal = /^\d+\.\d+\.\d+$/.test(version) ? unavailableReason(version) : 'usage: record.ts VERSION'
if (refusal !== undefined) {
  console.error(refusal)
  process.exit(2)
}

const scratch: string = mkdtempSync(join(tmpdir(), 'haechi-record-'))
try {
  const folder = join(checkOut(version, scratch).directory, 'cluster-tests/release')
  // The collector runs inside the release's tree, so that its imports resolve to the released code.
  cpSync(import.meta.dirname, folder, { recursive: true })
  const collector = (await import(pathToFileURL(join(folder, 'surface.ts')).href)) as typeof import('./surface.ts')
  const surface = await collector.collectSurface()
  const file = join(import.meta.dirname, 'surfaces', `${version}.json`)
  writeFileSync(file, formatSurface(surface))
  console.log(`Recorded ${Object.keys(surface).length} subjects in ${file}`)
} finally {
  rmSync(scratch, { recursive: true, force: true })
}
