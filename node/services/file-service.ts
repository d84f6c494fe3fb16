/** Provides the files of the replicated state, or of `haechi run --files`, to the other services. */
import { promisify } from 'node:util'
import { gunzip, gunzipSync } from 'node:zlib'
import { fileLimits, type FileDescription, type StoredFile } from '../state/files.ts'
import type { ServiceContext, Service } from './context.ts'

/** Uploads are abandoned when none has received a chunk for this long: in a restore, several wait for the last. */
export const abandonedAfterSeconds = 60

export interface NodeFile extends Pick<FileDescription, 'name' | 'kind' | 'sha256'> {
  /** The content as it was uploaded. It may be assembled again for each call. */
  read(): Promise<Buffer>
  /** Blocks while it decompresses. */
  readSync(): Buffer
}

export class FileService implements Service {
  readonly #context: ServiceContext
  readonly #listeners: (() => void)[] = []
  #local: readonly NodeFile[] = []
  #announced: readonly StoredFile[] = []
  #uploadProgress = ''
  #idleSeconds = 0

  constructor(context: ServiceContext) {
    this.#context = context
  }

  get(name: string): NodeFile | undefined {
    const stored = this.#context.cluster?.state().files.get(name)
    if (stored === undefined) return this.#local.find((file) => file.name === name)
    const { kind, sha256, chunks } = stored
    const options = { maxOutputLength: fileLimits.fileBytes, chunkSize: 1024 * 1024 }
    return {
      name,
      kind,
      sha256,
      read: () => promisify(gunzip)(Buffer.concat(chunks), options),
      readSync: () => gunzipSync(Buffer.concat(chunks), options),
    }
  }

  /** The listener is called after a file was added, replaced or removed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Replaces all files of a node without a cluster. */
  use(files: readonly NodeFile[]): void {
    this.#local = files
    this.#announce()
  }

  stateChanged(): void {
    const list = this.#context.cluster?.state().files.list
    if (list === undefined || list === this.#announced) return
    this.#announced = list
    this.#announce()
  }

  /** The leader removes the uploads of a node that has failed or lost its connection. */
  everySecond(): void {
    const { cluster } = this.#context
    if (cluster === undefined) return
    const { uploads } = cluster.state().files
    const progress = [...uploads].map(([upload, chunks]) => `${upload} ${chunks.length}`).join()
    this.#idleSeconds =
      progress === this.#uploadProgress && cluster.isLeader('even-if-passive') ? this.#idleSeconds + 1 : 0
    this.#uploadProgress = progress
    if (this.#idleSeconds < abandonedAfterSeconds) return
    this.#idleSeconds = 0
    for (const upload of uploads.keys()) void cluster.submit({ kind: 'file-abort', actor: cluster.systemActor, upload })
  }

  #announce(): void {
    for (const listener of this.#listeners) listener()
  }
}
