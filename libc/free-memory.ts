/** Returns memory to the kernel, which JavaScript cannot do. */
import { addressOf, libc } from './libc.ts'

/** From <asm-generic/mman-common.h>. */
const madvDontneed = 4

const { madvise } = libc
const pageBytes = libc.getpagesize()

/** Frees the pages that lie wholly within `bytes`. They read as zeros afterwards. */
export function discardPages(bytes: Buffer): void {
  if (bytes.length < pageBytes) return
  const address = Number(addressOf(bytes))
  const start = Math.ceil(address / pageBytes) * pageBytes
  const end = Math.floor((address + bytes.length) / pageBytes) * pageBytes
  if (end > start) madvise(start, end - start, madvDontneed)
}

/** Returns the pages that malloc keeps after `free`. It runs on the thread pool. */
export async function trimHeap(): Promise<void> {
  await new Promise((resolve) => libc.mallocTrim.async(0, resolve))
}
