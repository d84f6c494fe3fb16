/** Seals the password hashes of a plan, and copies the CAs and client certificates that it names into the store. */
import { messageAt, type Message } from '../../../../../messages/message.ts'
import { importCertificate } from '../../../../traffic/certificates/import.ts'
import { openPassword, sealPassword } from '../../../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../../../traffic/certificates/seal.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { inSlices } from '../../../../base/slices/slices.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import { sizeProblem } from '../../../../state/certificates.ts'
import type { CertificateContent } from '../../../../state/types.ts'
import type { Credentials, Material } from '../model/credentials.ts'

type Refusal = Message | string

const purpose = 'auth-secret'

export class CredentialStore {
  readonly #offered = new Map<string, Material>()
  readonly #refusals = new Map<string, Refusal>()
  /** The hashes of the document, by sealed text. */
  #opened = new Map<string, string | undefined>()

  /** For one plan on top of this document. */
  async begin(document: ConfigurationDocument, sealer: Sealer): Promise<Credentials> {
    this.#offered.clear()
    const sealed = await inSlices(this.#sealedHashes(document, sealer))
    return {
      offer: (name, material) => {
        this.#offered.set(name, material)
        return this.#refusals.get(name)
      },
      seal: (hash) => {
        return sealed.getOrInsertComputed(hash, () => sealPassword(hash, sealer, purpose))
      },
    }
  }

  /** Stores what the plan needs. False: something was refused, so the plan must be made again. */
  async store(
    isNeeded: (name: string) => boolean,
    sealer: Sealer,
    put: (content: CertificateContent) => Promise<Refusal | undefined>,
  ): Promise<boolean> {
    for (const name of this.#refusals.keys()) if (!this.#offered.has(name)) this.#refusals.delete(name)
    const known = this.#refusals.size
    for (const [name, material] of this.#offered) {
      if (!isNeeded(name)) continue
      const read = await contentOf(name, material, sealer)
      const refusal = 'cause' in read ? read.cause : (sizeProblem(read) ?? (await put(read)))
      if (refusal !== undefined) this.#refusals.set(name, refusal)
    }
    return this.#refusals.size === known
  }

  *#sealedHashes({ authProviders }: ConfigurationDocument, sealer: Sealer): Steps<Map<string | undefined, string>> {
    const opened = new Map<string, string | undefined>()
    for (const { managedBy, users } of authProviders?.basic ?? []) {
      if (managedBy === undefined) continue
      yield
      for (const { passwordHash: text = '' } of users)
        opened.set(text, opened.get(text) ?? this.#opened.get(text) ?? openPassword(text, sealer, purpose))
    }
    this.#opened = opened
    return new Map([...opened].map(([text, hash]) => [hash, text]))
  }
}

async function contentOf(
  name: string,
  material: Material,
  sealer: Sealer,
): Promise<CertificateContent | { readonly cause: Refusal }> {
  const result = await importCertificate({ ...material, nowEpochMs: Date.now() })
  if (!result.ok) return { cause: messageAt(result.faults[0]!, 'message') }
  const { value } = result
  if (value.kind === 'authority') return { ...value, name }
  const sealedKey = sealer.seal({ keyPair: name }, Buffer.from(value.key))
  return { kind: 'key-pair', name, chain: value.chain, sealedKey, ocspResponse: new Uint8Array(), ocspFetch: false }
}
