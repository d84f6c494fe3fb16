/** What a feature implements to have files of its own uploaded. `../features/file-kinds.ts` lists them. */
import type { Message } from '../../messages/message.ts'
import type { ConfigurationDocument, ExpandedDocument } from '../config/schema/document.ts'
import type { FileContents, FileDescription } from '../state/files.ts'

export interface FileReference {
  /** JSON pointer. */
  readonly field: string
  readonly name: string
  readonly needs: FileContents
  /** The problem if the file has other contents. */
  readonly lacks: (parameters: { name: string }) => Message
}

export interface UnpackOptions {
  /** The encoding of an archive's file names, where it does not declare one. */
  readonly encoding?: string | undefined
  /** Reads the content that the upload replaces. */
  readonly readPrevious?: (() => Promise<Buffer>) | undefined
  /** A tar archive of `haechi run --files`. It is read at every start, so what worked must keep working. */
  readonly isInService?: boolean
  /** Leaves out a README or the like beside a site's top folder. `haechi run --files` keeps the URLs of such a site. */
  readonly skipsNotes?: boolean | undefined
}

/** `unpack` and `inspect` throw `MessageError` for a file that cannot be used. */
export interface FileKind {
  readonly name: FileDescription['kind']
  /** For the command's help, in the plural. */
  readonly title: string
  /** For the API's description of an upload. */
  readonly description: string
  /** Names one such file, in the error for an upload of no known kind. */
  readonly expected: Message
  /** Set if only administrators may change such files: the error for other roles. */
  readonly forbidden?: Message
  /** The content to store, or undefined for a file of another kind. `plain`: the upload without gzip. ZIP arrives as tar. */
  unpack(
    file: { readonly upload: Buffer; readonly plain: Buffer; readonly isTar: boolean },
    options: UnpackOptions,
  ): Promise<Buffer | undefined> | undefined
  inspect(bytes: Buffer, fileName: string): Promise<Pick<FileDescription, 'contents' | 'databaseType' | 'builtEpochMs'>>
  references(document: ExpandedDocument): FileReference[]
  /** Those in the entries of sites. The expansion lacks some, such as those of a site that is redirected for a while. */
  referencesOfSites?(stored: ConfigurationDocument): FileReference[]
}
