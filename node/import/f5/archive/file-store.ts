/** The certificates, keys, iFiles and external data groups of a UCS archive, by their names on the BIG-IP. */
import { isUtf8 } from 'node:buffer'
import { ucsMessages } from '../../../../messages/en/ucs.ts'
import type { Message } from '../../../../messages/message.ts'
import type { Files, IncludedFile } from '../../draft/files.ts'
import { decodeImported } from '../../draft/text.ts'

/** Groups: the kind, the name with colons for slashes, and the revision. */
const storedFile = /\/files_d\/[^/]+\/(certificate|certificate_key|data_group|ifile)_d\/(:[^/]+)_\d+_(\d+)$/

/** The body of `PUT /certificates/{name}`. It has a private key, so it goes nowhere else. */
export type CertificateUpload =
  | { readonly kind: 'key-pair'; readonly certificate: string; readonly key: string }
  | { readonly kind: 'authority'; readonly certificates: string }

/** Names on the BIG-IP. */
export interface CertificateFiles {
  readonly file: string
  readonly keyFile?: string | undefined
  readonly chainFile?: string | undefined
  readonly authority?: boolean | undefined
}

/** A larger one would not fit into a script. */
const maxIfileBytes = 65_536

export function isStoredFile(path: string, size: number): boolean {
  if (size > maxIfileBytes && path.includes('/ifile_d/')) return false
  return path.length <= 1024 && /^(?:var\/tmp\/filestore_temp|config\/filestore)\//.test(path) && storedFile.test(path)
}

export class FileStore {
  readonly #files = new Map<string, { readonly bytes: Buffer; readonly rank: number }>()
  /** For the importer, which gets only data groups and iFiles, so that no key can reach a document or a note. */
  readonly dataGroups: Files = { read: (path) => this.#dataGroup(path) }

  /** Of several revisions of a file, the one that `configuration` refers to is used, or else the highest. */
  constructor(entries: ReadonlyMap<string, Buffer>, configuration: readonly string[]) {
    const current = new Set<string | undefined>()
    for (const text of configuration)
      for (const [, path] of text.matchAll(/cache-path "?([^\s"]{1,1024})/g)) current.add(storedFile.exec(path!)?.[0])
    for (const [path, bytes] of entries) {
      const match = storedFile.exec(path)
      if (match === null) continue
      const key = keyOf(match[1]!, match[2]!)
      const rank = current.has(match[0]) ? Infinity : Number(match[3])
      if (rank >= (this.#files.get(key)?.rank ?? 0)) this.#files.set(key, { bytes, rank })
    }
  }

  /** What to upload for a certificate, or why that is not possible. */
  upload(need: CertificateFiles): CertificateUpload | { readonly fault: Message } {
    const { file, keyFile = file, chainFile } = need
    const chain: string[] = []
    for (const name of chainFile === undefined ? [file] : [file, chainFile]) {
      const text = this.#files.get(keyOf('certificate', name))?.bytes.toString()
      if (text === undefined) return { fault: ucsMessages.missingFile({ file: name }) }
      chain.push(text)
    }
    if (need.authority === true) return { kind: 'authority', certificates: chain.join('\n') }
    const key = this.#files.get(keyOf('certificate_key', keyFile))?.bytes.toString()
    if (key === undefined) return { fault: ucsMessages.missingKey({ file: keyFile }) }
    if (/BEGIN ENCRYPTED|Proc-Type: *4,ENCRYPTED/.test(key))
      return { fault: ucsMessages.encryptedKey({ file: keyFile }) }
    return { kind: 'key-pair', certificate: chain.join('\n'), key }
  }

  /** @param path a `cache-path`. A short name is not enough: another partition may have it too */
  #dataGroup(path: string): IncludedFile[] | string {
    const [, kind, name] = storedFile.exec(path.slice(0, 1024)) ?? []
    const bytes =
      name === undefined ? undefined : this.#files.get(keyOf(kind === 'ifile' ? kind : 'data_group', name))?.bytes
    if (bytes === undefined) return ucsMessages.missingFile({ file: path }).text
    if (kind === 'ifile') return isUtf8(bytes) ? [{ path, text: bytes.toString() }] : []
    const decoded = decodeImported(bytes)
    return decoded.ok
      ? [{ path, text: decoded.text }]
      : ucsMessages.badEncoding({ file: path, line: decoded.line }).text
  }
}

function keyOf(kind: string, name: string): string {
  const flat = name.replaceAll('/', ':')
  return `${kind} ${flat.startsWith(':') ? '' : ':Common:'}${flat}`
}
