/** The waf service. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { EdgeContext, EdgeService } from '../core/context.ts'
import type { EdgeFiles } from '../core/files.ts'

export class WafService implements EdgeService {
  constructor(_context: EdgeContext, _files: EdgeFiles) {}

  configure(_document: ConfigurationDocument): void {}
}
