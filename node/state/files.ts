/**
 * Uploaded files, stored as gzip streams in chunks. Each chunk is one Raft command, and belongs to an upload that is
 * not yet visible. `file-put` or `restore` then makes it a file atomically. The proposing node checks the content.
 */
import { nameTaken, type CreateOnly } from './create-only.ts'
import { filesMessages } from '../../messages/en/files.ts'
import type { Message } from '../../messages/message.ts'
import { namePattern } from '../config/schema/base/parts.ts'
import { done, verdict } from './audit-content.ts'
import type { Fields } from './codec/fields.ts'
import { FormatError } from './codec/msgpack.ts'
import type { Applied, Verdict } from './types.ts'

export const filesLevel = 5
/** The command level from which a file's previous version is kept. */
export const replacedFilesLevel = 11

const mebibyte = 1024 * 1024
export const fileLimits = {
  files: 32,
  /** The size of one file, uncompressed. */
  fileBytes: 32 * mebibyte,
  /** The total size of all files, compressed. Unfinished uploads and previous versions may each take as much again. */
  storedBytes: 24 * mebibyte,
  /** The size of one uploaded chunk: half the limit for a bulk entry in the Raft log. */
  chunkBytes: 128 * 1024,
  uploads: 64,
} as const

const maxChunks = fileLimits.storedBytes / fileLimits.chunkBytes

/** The file kinds that the Raft log stores. Older nodes reject a new kind, so it needs a new command level. */
export const fileKindNames = ['mmdb', 'waf-rules', 'static-site'] as const
export const fileContents = ['country', 'asn', 'waf-rules', 'static-site'] as const
export type FileContents = (typeof fileContents)[number]

export interface FileDescription {
  readonly name: string
  readonly kind: (typeof fileKindNames)[number]
  /** The kinds of data in the file, which determine what the configuration can use it for. */
  readonly contents: readonly FileContents[]
  /** The hash (hex) and size of the uncompressed content. */
  readonly sha256: string
  readonly bytes: number
  /** The type and build time from a GeoIP database's metadata. Empty and 0 for other files. */
  readonly databaseType: string
  readonly builtEpochMs: number
}

export interface StoredFile extends FileDescription {
  readonly chunks: readonly Uint8Array[]
  readonly atEpochMs: number
}

/** The data of a command that turns a completely uploaded set of chunks into a stored file. */
export interface FinishedUpload {
  readonly upload: string
  readonly chunkCount: number
  readonly file: FileDescription
}

export type FileCommand =
  | { readonly kind: 'file-chunk'; readonly upload: string; readonly position: number; readonly data: Uint8Array }
  | { readonly kind: 'file-abort'; readonly upload: string }
  | ({ readonly kind: 'file-put' } & FinishedUpload & CreateOnly)
  | { readonly kind: 'file-remove'; readonly name: string }
  /** `sha256`: of the previous version, so that a repeated command does not undo the first. */
  | { readonly kind: 'file-rollback'; readonly name: string; readonly sha256: string }

export const sizeOf = (chunks: readonly Uint8Array[]): number => chunks.reduce((sum, { length }) => sum + length, 0)

const ok: Verdict = { code: 'ok', detail: '' }

/** Holds the uploaded files. A change replaces a list instead of modifying it, so callers may keep what they read. */
export class FileStore {
  /** All stored files, sorted by name. */
  list: readonly StoredFile[] = []
  readonly uploads = new Map<string, readonly Uint8Array[]>()
  /** The previous version of each file, by name, in the order of replacement. */
  readonly #replaced = new Map<string, StoredFile>()

  replaced(name: string): StoredFile | undefined {
    return this.#replaced.get(name)
  }

  get(name: string): StoredFile | undefined {
    return this.list.find((file) => file.name === name)
  }

  /** @param level the cluster's command level */
  apply(command: FileCommand, atEpochMs: number, level: number): Applied {
    if (command.kind === 'file-chunk') return this.#addChunk(command)
    if (command.kind === 'file-abort') {
      this.uploads.delete(command.upload)
      return ok
    }
    if (command.kind === 'file-remove') {
      const { name } = command
      if (this.get(name) === undefined) return verdict('not-found', filesMessages.noFile({ name }))
      this.list = this.list.filter((file) => file.name !== name)
      this.#replaced.delete(name)
      return done('file.remove', filesMessages.removed({ name }))
    }
    if (command.kind === 'file-rollback') {
      const { name, sha256 } = command
      const previous = this.#replaced.get(name)
      if (previous?.sha256 !== sha256) return verdict('not-found', filesMessages.versionGone({ name }))
      const refusal = this.refusal([previous])
      if (refusal !== undefined) return verdict('invalid', refusal)
      this.#put({ ...previous, atEpochMs }, level)
      return done('file.rollback', filesMessages.rolledBack({ name, sha256 }))
    }
    const refusal = this.refusalOfUploads([command])
    if (refusal !== undefined) return verdict('invalid', refusal)
    const { name, bytes, sha256 } = command.file
    if (command.expectNone && this.get(name) !== undefined) return nameTaken(name)
    const describe = this.get(name) === undefined ? filesMessages.added : filesMessages.replaced
    this.finish(command, atEpochMs, level)
    return done('file.put', describe({ name, bytes, sha256 }))
  }

  /** Why these files cannot be added or replaced together; undefined: they can. */
  refusal(files: readonly Omit<StoredFile, 'atEpochMs'>[]): Message | undefined {
    const changed = files.find(({ name, kind }) => (this.get(name)?.kind ?? kind) !== kind)
    if (changed !== undefined) return filesMessages.kindChanged({ name: changed.name })
    const all = [...new Map([...this.list, ...files].map((file) => [file.name, file])).values()]
    if (all.length > fileLimits.files) return filesMessages.tooMany({ max: fileLimits.files })
    if (sizeOf(all.flatMap(({ chunks }) => chunks)) > fileLimits.storedBytes)
      return filesMessages.storeFull({ maxMiB: fileLimits.storedBytes / mebibyte })
    return undefined
  }

  refusalOfUploads(finished: readonly FinishedUpload[]): Message | undefined {
    const isWhole = finished.every(({ upload, chunkCount }) => this.uploads.get(upload)?.length === chunkCount)
    if (!isWhole || new Set(finished.map(({ upload }) => upload)).size < finished.length)
      return filesMessages.interrupted()
    return this.refusal(finished.map(({ upload, file }) => ({ ...file, chunks: this.uploads.get(upload)! })))
  }

  /** Turns an upload into a file. Call it only after `refusalOfUploads` has accepted the upload. */
  finish({ upload, file }: FinishedUpload, atEpochMs: number, level: number): void {
    this.#put({ ...file, chunks: this.uploads.get(upload)!, atEpochMs }, level)
    this.uploads.delete(upload)
  }

  /** The oldest previous versions are dropped above their limit, so that they never block an upload. */
  #keep(file: StoredFile): void {
    this.#replaced.delete(file.name)
    this.#replaced.set(file.name, file)
    for (const name of this.#replaced.keys())
      if (sizeOf([...this.#replaced.values()].flatMap(({ chunks }) => chunks)) > fileLimits.storedBytes)
        this.#replaced.delete(name)
  }

  #put(file: StoredFile, level: number): void {
    const known = this.get(file.name)
    if (level >= replacedFilesLevel && known !== undefined && known.sha256 !== file.sha256) this.#keep(known)
    this.list = [...this.list.filter(({ name }) => name !== file.name), file].sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  #addChunk({ upload, position, data }: Extract<FileCommand, { kind: 'file-chunk' }>): Verdict {
    const chunks = this.uploads.get(upload) ?? []
    // Accept a duplicate chunk: the uploading node sends one again if it does not learn the outcome.
    if (position < chunks.length) return ok
    if (position > chunks.length || position >= maxChunks) return verdict('invalid', filesMessages.interrupted())
    const isFull = sizeOf([...this.uploads.values()].flat()) + data.length > fileLimits.storedBytes
    if (isFull || (position === 0 && this.uploads.size >= fileLimits.uploads))
      return verdict('invalid', filesMessages.busy())
    this.uploads.set(upload, [...chunks, data])
    return ok
  }

  /** Snapshot records, one per chunk so that none is large. A file is written as an upload and its completion. */
  records(): unknown[][] {
    const chunkRecords = (upload: string, chunks: readonly Uint8Array[]): unknown[][] =>
      chunks.map((data, position) => ['file-chunk', { upload, position, data }])
    const fileRecords = (tag: string, { chunks, atEpochMs, ...file }: StoredFile): unknown[][] => [
      ...chunkRecords(file.name, chunks),
      [tag, { upload: file.name, chunkCount: chunks.length, file, atEpochMs }],
    ]
    return [
      ...this.list.flatMap((file) => fileRecords('file', file)),
      ...[...this.#replaced.values()].flatMap((file) => fileRecords('replaced-file', file)),
      ...[...this.uploads].flatMap(([upload, chunks]) => chunkRecords(upload, chunks)),
    ]
  }

  /** Restores one snapshot record that `records` produced. Throws `FormatError`. */
  restore(tag: 'file' | 'replaced-file' | 'file-chunk', fields: Fields): void {
    if (tag === 'replaced-file') {
      const { upload, chunkCount, file } = readFinishedUpload(fields)
      const chunks = this.uploads.get(upload)
      if (chunks?.length !== chunkCount) throw new FormatError(`the previous version of ${file.name} is incomplete`)
      this.uploads.delete(upload)
      return this.#keep({ ...file, chunks, atEpochMs: fields.number('atEpochMs') })
    }
    const command = readFileCommand(tag === 'file' ? 'file-put' : tag, fields)
    const { code, detail } = this.apply(command, tag === 'file' ? fields.number('atEpochMs') : 0, filesLevel)
    if (code !== 'ok') throw new FormatError(`a file of the snapshot: ${detail}`)
  }
}

/** Reads and validates the fields of a file command. Throws `FormatError`. */
export function readFileCommand(kind: FileCommand['kind'], fields: Fields): FileCommand {
  if (kind === 'file-remove') return { kind, name: fields.text('name', 63, 1) }
  if (kind === 'file-rollback') return { kind, name: fields.text('name', 63, 1), sha256: fields.text('sha256', 64, 64) }
  if (kind === 'file-put') return { kind, ...readFinishedUpload(fields) }
  const upload = fields.text('upload', 64, 1)
  if (kind === 'file-abort') return { kind, upload }
  return { kind, upload, position: fields.number('position'), data: fields.bytes('data', fileLimits.chunkBytes, 1) }
}

export function readFinishedUpload(fields: Fields): FinishedUpload {
  const file = readFileDescription(fields.fields('file'))
  return { upload: fields.text('upload', 64, 1), chunkCount: fields.number('chunkCount'), file }
}

export function readFileDescription(fields: Fields): FileDescription {
  const name = fields.text('name', 63, 1)
  if (!new RegExp(namePattern).test(name)) throw new FormatError('file: the name is not valid')
  const contents = fields.list('contents', fileContents.length)
  return {
    name,
    kind: fields.choice('kind', fileKindNames),
    contents: fileContents.filter((one) => contents.includes(one)),
    sha256: fields.text('sha256', 64, 64),
    bytes: fields.number('bytes'),
    databaseType: fields.text('databaseType', 128),
    builtEpochMs: fields.number('builtEpochMs'),
  }
}
