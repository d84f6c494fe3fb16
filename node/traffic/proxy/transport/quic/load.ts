/** Loads the HTTP/3 addon, or says what to install. */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { quicAddonMessages } from '../../../../../messages/en/quicAddon.ts'
import { MessageError, type Message } from '../../../../../messages/message.ts'

/** What identity.c exports. */
export interface AddonIdentity {
  /** Digest of the sources. */
  readonly sources: string
  /** For each library, the version of the headers and that of the shared object in use. */
  readonly libraries: readonly { readonly name: string; readonly built: string; readonly loaded: string }[]
}

const require = createRequire(import.meta.url)
export const quicAddonFile: string = fileURLToPath(new URL('quic.node', import.meta.url))
let loaded: AddonIdentity | undefined

/**
 * The addon's exports. A failure is not remembered, so libraries that are installed later are found.
 * @throws MessageError
 */
export function loadQuicAddon<Exports>(): Exports {
  if (loaded === undefined) {
    if (!existsSync(quicAddonFile)) throw new MessageError(quicAddonMessages.notBuilt())
    let addon: AddonIdentity
    try {
      addon = require(quicAddonFile) as AddonIdentity
    } catch (error) {
      throw new MessageError(explainLoadError((error as Error).message), { cause: error })
    }
    const mismatch = findMismatch(addon, sourceDigest())
    if (mismatch !== undefined) throw new MessageError(mismatch)
    loaded = addon
  }
  return loaded as Exports
}

/** Undefined in the appliance and the Debian package, which have no sources. */
function sourceDigest(): string | undefined {
  const builder = fileURLToPath(new URL('build.cjs', import.meta.url))
  return existsSync(builder) ? (require(builder) as { digest(): string }).digest() : undefined
}

/** @param cause the text of dlerror(3), which begins with the name of a missing library in every locale */
export function explainLoadError(cause: string): Message {
  const library = /^lib(?:ngtcp2|nghttp3)\.so\.\d+(?=: )/.exec(cause)?.[0]
  return library === undefined ? quicAddonMessages.unloadable({ cause }) : quicAddonMessages.libraryMissing({ library })
}

/** Why a loaded addon must not be used; undefined if it may. */
export function findMismatch(addon: AddonIdentity, digest: string | undefined): Message | undefined {
  if (digest !== undefined && addon.sources !== digest) return quicAddonMessages.outdated()
  // An older library has the same soname, but aborts on the structures of a newer minor version.
  const minorOf = (version: string): string => version.split('.', 2).join('.')
  const old = addon.libraries.find(
    ({ built, loaded }) => minorOf(loaded).localeCompare(minorOf(built), 'en', { numeric: true }) < 0,
  )
  return old && quicAddonMessages.libraryTooOld({ library: old.name, found: old.loaded, needed: minorOf(old.built) })
}
