/** Tells every thread of the data plane whether this node's storage is stalled. */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

/** 1 while the storage is stalled. Threads inherit the cell. */
const stalled =
  (getEnvironmentData('storage-stalled') as Int32Array | undefined) ?? new Int32Array(new SharedArrayBuffer(4))
setEnvironmentData('storage-stalled', stalled)

/** Records what the heart's write probe (`../../state/disk-stalls/watch.ts`) has found. */
export function setStorageStalled(isStalled: boolean): void {
  Atomics.store(stalled, 0, Number(isStalled))
}

/** Whether the heart reports this node's storage as stalled. */
export const isStorageStalled = (): boolean => Atomics.load(stalled, 0) === 1
