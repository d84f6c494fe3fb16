/**
 * Keeps a second copy of the identity, certificates and keys in `spare/`, and restores damaged files from it at a start.
 * The log can be fetched again, but a member cannot ask for anything without these files.
 */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Credentials } from '../contract/consensus.ts'
import { readPlainFile, replaceFile } from '../storage/durable-file.ts'
import { authorityPrefix } from '../transport/trust.ts'
import { attempt, isKeyOf, isSigned, textOf } from './file-checks.ts'
import { loadIdentity, spareFolder, type Identity } from './identity.ts'

/** Files that pass their checks and belong together, each from the data directory or else from `spare/`. */
export interface IntactFiles {
  readonly identity: Identity
  readonly credentials: Credentials
  /** Undefined on a witness, and if both copies are damaged. */
  readonly authorityKey: string | undefined
  /** The content of each file, by name. */
  readonly texts: ReadonlyMap<string, string>
}

/** Changes nothing. Undefined if both copies of the identity, a certificate or node.key are damaged. */
export function readIntactFiles(directory: string): IntactFiles | undefined {
  const places = [directory, join(directory, spareFolder)]
  const first = (name: string, isValid: (text: string) => boolean): string | undefined =>
    places.map((place) => textOf(place, name)).find((text) => text !== undefined && isValid(text))
  for (const place of places) {
    const identity = attempt(() => loadIdentity(place))
    if (identity === undefined) continue
    const ca = first('ca.pem', (text) => isSigned(text, text, authorityPrefix + identity.clusterId))
    const certificate = ca && first('node.pem', (text) => isSigned(text, ca, identity.id))
    const key = certificate && first('node.key', (text) => isKeyOf(certificate, text))
    if (!ca || !certificate || !key) continue
    const authorityKey = first('ca.key', (text) => isKeyOf(ca, text))
    const texts = new Map(Object.entries({ 'ca.pem': ca, 'node.pem': certificate, 'node.key': key }))
    if (authorityKey !== undefined) texts.set('ca.key', authorityKey)
    texts.set('identity.json', readPlainFile(join(place, 'identity.json')))
    return { identity, credentials: { ca, certificate, key }, authorityKey, texts }
  }
  return undefined
}

/** Restores damaged or missing files and returns their names, then updates `spare/`. Writes only what differs. */
export async function restoreFromSpare(directory: string): Promise<string[]> {
  const texts = readIntactFiles(directory)?.texts
  if (texts === undefined) return []
  const restored = await update(directory, texts)
  // A full disk must not prevent a start. The next one tries again.
  await update(join(directory, spareFolder), texts).catch(() => undefined)
  return restored
}

async function update(place: string, texts: IntactFiles['texts']): Promise<string[]> {
  const changed = [...texts].filter(([name, text]) => textOf(place, name) !== text)
  if (changed.length > 0) await mkdir(place, { recursive: true, mode: 0o700 })
  for (const [name, text] of changed) await replaceFile(place, name, text, name.endsWith('.key') ? 0o600 : 0o644)
  return changed.map(([name]) => name)
}
