/** Keeps a running member's identity, certificates, keys and member list in memory, and restores their files. */
import { statSync } from 'node:fs'
import { mkdir, readFile, rename, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { LiveCredentials } from '../contract/consensus.ts'
import { isMembership } from '../core/membership.ts'
import { certificateFingerprint, type Identity, parseIdentity } from '../identity/identity.ts'
import { attempt, isKeyOf, isSigned, textOf } from '../identity/file-checks.ts'
import { fileVersion, ifPresent, replaceFile } from '../storage/durable-file.ts'
import { authorityPrefix } from '../transport/trust.ts'

/** Whether `text` may replace `kept`. It may throw instead of returning false. */
type Check = (text: string, kept: string | undefined) => boolean

export class MemberFiles {
  readonly #directory: string
  readonly #identity: Identity
  readonly #folder: { readonly dev: number; readonly mode: number }
  readonly #checks: Readonly<Record<string, Check>>
  readonly #kept = new Map<string, { readonly text: string; readonly mode: number; readonly version?: string }>()

  /** Reads synchronously, so call it before consensus starts. */
  constructor(directory: string, identity: Identity, credentials: LiveCredentials) {
    this.#directory = directory
    this.#identity = identity
    this.#folder = statSync(directory)
    const { ca, certificate, key } = credentials.current
    const renews = (original: string, name: string) => (text: string) =>
      text === original ||
      (certificateFingerprint(text) === certificateFingerprint(original) && isSigned(text, ca, name))
    // identity.json is last, because it marks a directory as complete.
    this.#checks = {
      'ca.pem': renews(ca, authorityPrefix + identity.clusterId),
      // Secrets are derived from the text of this key, so another encoding is no replacement.
      'ca.key': (text, kept) => kept === undefined && isKeyOf(ca, text),
      'node.pem': renews(certificate, identity.id),
      'node.key': (text) => text === key,
      'members.json': (text) => isMembership(JSON.parse(text)),
      'identity.json': (text) => this.#isOwn(parseIdentity(text)),
    }
    for (const name of Object.keys(this.#checks)) {
      const text = textOf(directory, name)
      if (this.#accepts(name, text)) this.#kept.set(name, { text, mode: statSync(join(directory, name)).mode })
    }
  }

  /** Returns the names of the missing and damaged files. It keeps valid changes, such as a renewed certificate. */
  async check(): Promise<string[]> {
    const damaged: string[] = []
    for (const name of Object.keys(this.#checks)) {
      const path = join(this.#directory, name)
      const kept = this.#kept.get(name)
      const version = await fileVersion(path)
      if (version !== undefined && version === kept?.version) continue
      const text = version === undefined ? undefined : await ifPresent(readFile(path, 'utf8'))
      if (version !== undefined && this.#accepts(name, text))
        this.#kept.set(name, { text, version, mode: (await stat(path)).mode })
      else if (kept !== undefined) damaged.push(name)
    }
    return damaged
  }

  /** Writes these files again, and keeps what is in their place as NAME.damaged. */
  async restore(names: readonly string[]): Promise<void> {
    const directory = this.#directory
    if ((await ifPresent(stat(directory))) === undefined) await mkdir(directory, { mode: this.#folder.mode & 0o777 })
    if ((await stat(directory)).dev !== this.#folder.dev)
      throw new Error(`the file system of ${directory} is no longer mounted`)
    if (names.includes('identity.json') && names.includes('node.key')) {
      const text = await ifPresent(readFile(join(directory, 'identity.json'), 'utf8'))
      const other = attempt(() => parseIdentity(text ?? ''))
      if (other !== undefined) throw new Error(`${directory} now belongs to ${other.id} of cluster ${other.clusterId}`)
    }
    for (const name of names) {
      const { text, mode } = this.#kept.get(name)!
      await ifPresent(rename(join(directory, name), join(directory, `${name}.damaged`)))
      await replaceFile(directory, name, text, mode & 0o777)
    }
  }

  #accepts(name: string, text: string | undefined): text is string {
    const kept = this.#kept.get(name)?.text
    return text !== undefined && (text === kept || attempt(() => this.#checks[name]!(text, kept)) === true)
  }

  /** An earlier copy of the identity is not, because it could let a repaired member vote too early. */
  #isOwn({ clusterId, id, role, generation = 0, demotedAtIndex = 0 }: Identity): boolean {
    const own = this.#identity
    const age = generation - (own.generation ?? 0) || demotedAtIndex - (own.demotedAtIndex ?? 0)
    return clusterId === own.clusterId && id === own.id && role === own.role && age >= 0
  }
}
