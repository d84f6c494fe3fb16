/** A disk for tests, which can stall. */
import { spawn } from 'node:child_process'
import * as fs from 'node:fs/promises'
import type { Disk } from '../bgp/disk.ts'

/** While stalled, no operation starts. */
export function testDisk(): Disk & { stall(): void; resume(): void } {
  let stall: PromiseWithResolvers<void> | undefined
  const delayed = <Operation extends (...args: never[]) => Promise<unknown>>(operation: Operation): Operation =>
    (async (...args) => {
      await stall?.promise
      return await operation(...args)
    }) as Operation
  return {
    access: delayed(fs.access),
    chown: delayed(fs.chown),
    mkdir: delayed(fs.mkdir),
    readFile: delayed(fs.readFile),
    rm: delayed(fs.rm),
    run: (_path, operation) => delayed(operation)(),
    prepareProgram: delayed(() => Promise.resolve({ spawn })),
    stall: () => void (stall ??= Promise.withResolvers()),
    resume(): void {
      stall?.resolve()
      stall = undefined
    },
  }
}
