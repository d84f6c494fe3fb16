/** The files service. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { EdgeContext, EdgeService } from '../core/context.ts'
import type { EdgeFile, EdgeFiles } from '../core/files.ts'

export class FileService implements EdgeService, EdgeFiles {
  constructor(_context: EdgeContext) {}

  configure(_document: ConfigurationDocument): void {}

  get(_name: string): EdgeFile | undefined {
    return undefined
  }

  onChange(_listener: () => void): void {}
}
