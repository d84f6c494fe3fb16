/** Writes a file that the user has named. */
import { writeFileSync, type WriteFileOptions } from 'node:fs'
import { resolve } from 'node:path'
import { Failure, type Terminal } from './terminal.ts'

/** Throws `Failure` if it cannot be written. */
export function writeOutput(file: string, text: string, { cwd }: Terminal, options?: WriteFileOptions): void {
  try {
    writeFileSync(resolve(cwd, file), text, options)
  } catch (error) {
    throw new Failure(`${file} cannot be written: ${(error as Error).message}`)
  }
}
