/** Provides the uploaded files to the other services. */
import type { EdgeContext, EdgeService } from '../core/context.ts'
import type { EdgeFile, EdgeFiles } from '../core/files.ts'

export class FileService implements EdgeService, EdgeFiles {
  readonly #listeners: (() => void)[] = []
  #files: readonly EdgeFile[] = []

  constructor(_context: EdgeContext) {}

  configure(): void {}

  get(name: string): EdgeFile | undefined {
    return this.#files.find((file) => file.name === name)
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Replaces all files: for `haechi run` and tests. */
  use(files: readonly EdgeFile[]): void {
    this.#files = files
    for (const listener of this.#listeners) listener()
  }
}
