/** The guard of `spiffe`. On a TLS connection, the filter compares the id in the certificate. Pure. */
import type { Settings } from '../../config/filters/resolve.ts'
import { fieldsWhere, hasMore, needingCertificate, type Guard } from '../../traffic/proxy/guards/guard.ts'

export const spiffeGuard: Guard<'spiffe'> = {
  prepare: needingCertificate,
  weakenedFields: ({ settings: before }, { settings: after }) =>
    fieldsWhere<Settings<'spiffe'>>({
      allow: hasMore(after.allow, before.allow),
      // Members may base their own checks on this header.
      header: after.header !== before.header,
    }),
}
