/**
 * Runs `build` without Node's buffer pool. A small buffer from that pool keeps 64 KiB in memory, so objects that last
 * and are built between requests would each keep a block of their own.
 */
export function unpooled<Result>(build: () => Result): Result {
  const { poolSize } = Buffer
  Buffer.poolSize = 0
  try {
    return build()
  } finally {
    Buffer.poolSize = poolSize
  }
}
