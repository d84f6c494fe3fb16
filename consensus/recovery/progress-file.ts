/** repair-progress.json: a member in repair has no API, so the command line reads its progress from this file. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { readPlainFile, replaceFile } from '../storage/durable-file.ts'
import type { RepairProgress } from './survey.ts'

const fileName = 'repair-progress.json'
const refreshMs = 2000
/** An older file was left by a process that has ended. */
const maxAgeMs = 3 * refreshMs

/** The progress of the repair; undefined unless one is running in `directory`. */
export function readRepairProgress(directory: string): RepairProgress | undefined {
  try {
    const text = readPlainFile(join(directory, fileName))
    const { atEpochMs, ...progress } = JSON.parse(text) as RepairProgress & { readonly atEpochMs: number }
    return Math.abs(Date.now() - atEpochMs) < maxAgeMs && Array.isArray(progress.members) ? progress : undefined
  } catch {
    return undefined
  }
}

export class ProgressFile {
  readonly #directory: string
  readonly #timer: NodeJS.Timeout = setInterval(() => this.#write(), refreshMs).unref()
  #progress: RepairProgress = { state: 'repairing', members: [] }
  #writing: Promise<void> | undefined

  constructor(directory: string) {
    this.#directory = directory
    this.#write()
  }

  report(progress: RepairProgress): void {
    const isChanged = JSON.stringify(progress) !== JSON.stringify(this.#progress)
    this.#progress = progress
    if (isChanged) this.#write()
  }

  /** A write that fails or is skipped is repeated by the timer. */
  #write(): void {
    const text = `${JSON.stringify({ ...this.#progress, atEpochMs: Date.now() })}\n`
    this.#writing ??= replaceFile(this.#directory, fileName, text)
      .catch(() => undefined)
      .then(() => (this.#writing = undefined))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer)
    await this.#writing
    await rm(join(this.#directory, fileName), { force: true })
  }
}
