/**
 * The disk interface of the log: an ordered key-value store (LevelDB) for small records, and files for snapshot
 * payloads, which are large, written once and read sequentially. The simulator implements it too.
 */

export type Operation =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array }

/** Keys in bytewise order; both ends inclusive. */
export interface KeyRange {
  readonly from: Uint8Array
  readonly to: Uint8Array
}

export interface Database {
  get(key: Uint8Array): Promise<Uint8Array | undefined>
  /** Applies the operations atomically and durably. After a failure the outcome is unknown: reopen the store. */
  write(operations: readonly Operation[]): Promise<void>
  /** Iterates over the rows in key order, as they were at the time of the call. */
  rows(range: KeyRange): Rows
  /** Deletes a range. Neither atomic nor durable, so use it only for unreferenced rows. */
  clear(range: KeyRange): Promise<void>
  close(): Promise<void>
}

export interface Store extends Database {
  readonly files: Files
  /** Replaces closing and opening, for a store that can rewrite its files. No write may run beside it. */
  reopen?(): Promise<void>
  /** Compares the files with what was written. It may run beside writes. */
  check?(): Promise<StoreCheck>
}

export interface StoreCheck {
  /** Why a restart would not find what was written. */
  readonly damage: string | undefined
  /** The disk is full, and writes go to the reserve. */
  readonly isFull: boolean
  readonly lacksReserve: boolean
  /** `reopen` would rewrite the files, or leave the reserve. */
  readonly wantsReopen: boolean
  /** How often the files were rewritten since the start. Log entries may have been lost in that. */
  readonly rewrites: number
  readonly bytesRead: number
}

/** Files identified by number. A failed call may be retried. */
export interface Files {
  /** Writes at `offset`, creating the file if needed. Durable only after a later `sync` has resolved. */
  write(file: number, offset: number, data: Uint8Array): Promise<void>
  /** Makes the whole file durable. */
  sync(file: number): Promise<void>
  /** Returns fewer bytes at the end of the file, and none beyond the end or if the file does not exist. */
  read(file: number, offset: number, bytes: number): Promise<Uint8Array>
  list(): Promise<readonly number[]>
  /** Deletes the file if it exists. Neither atomic nor durable, so use it only for unreferenced files. */
  remove(file: number): Promise<void>
}

export interface Rows {
  /** Returns up to `limit` further rows, or an empty list at the end of the range. */
  next(limit: number): Promise<readonly (readonly [key: Uint8Array, value: Uint8Array])[]>
  close(): Promise<void>
}

/** Opens the store; rejects with a `StorageError` when it is not there or cannot be opened. */
export type OpenStore = () => Promise<Store>
