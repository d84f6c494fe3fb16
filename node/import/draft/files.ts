/** The other files that an imported file names: includes and lists. The CLI reads them from disk; the API has none. */

export interface IncludedFile {
  /** As the report names it. */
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
}

/** For the API, which never reads the node's files. */
export const noFiles: Files = { read: () => 'only `haechi import` reads other files' }
