/** The other files that an imported file names: includes and lists. The CLI reads them from disk; the API has none. */
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'

export interface IncludedFile {
  /** The path as the report shows it. */
  readonly path: string
  readonly text: string
}

export interface Files {
  /**
   * The files that a path or a glob pattern names, in alphabetical order. A relative one starts at the imported file.
   * @param from the `path` of an included file, when a relative pattern starts at that one instead
   * @returns a text: why they cannot be read. A pattern that matches nothing in an existing directory is an empty list
   */
  read(pattern: string, from?: string): readonly IncludedFile[] | string
  /** The names of the files in a directory, sorted. Undefined: the path is not a readable directory. */
  readonly list?: ((path: string) => readonly string[] | undefined) | undefined
  /** Values for the environment variables that the file names. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined
  /** The reason as a message, if every read fails for the same one. */
  readonly failure?: Message | undefined
}

const failure = importsMessages.onlyCliReadsFiles()

/** For the API, which never reads the node's files. */
export const noFiles: Files = { read: () => failure.text, failure }

/** The note for a failed read. @param cause what `files.read` returned */
export function cannotRead(files: Files, path: string, cause: string): Message {
  return importsMessages.cannotRead({ path, cause: files.failure ?? cause })
}
