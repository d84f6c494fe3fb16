/** The login service. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { EdgeContext, EdgeService } from '../core/context.ts'

export class LoginService implements EdgeService {
  constructor(_context: EdgeContext) {}

  configure(_document: ConfigurationDocument): void {}
}
