/** The fields that the connections and sources of all discovery systems have. */
import Type, { type Static, type TObject } from 'typebox'
import { configMessages } from '../../../../messages/en/config.ts'
import { annotated, Name, NonEmptyText, printablePattern } from './parts.ts'
import { CustomSecret } from './secret.ts'

/** Without credentials or a query: everyone who may read the configuration sees it. */
const urlPattern = '^https?://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?$'
/** As typed, or sealed by the API. */
const tokenPattern = '^([!-~]{1,8000}|sealed:[A-Za-z0-9_-]{40,10710})$'

export const connectionPatternText = {
  [urlPattern]: configMessages.sourceUrl(),
  [tokenPattern]: configMessages.sourceToken(),
}

export const StoreName = (description: string) => Type.Optional(NonEmptyText(63, description))
export const Text = (description: string) =>
  Type.String({ pattern: printablePattern, minLength: 1, maxLength: 255, description })

/** `url` and `token` are the descriptions of those fields. */
export const connectionFields = (url: string, token: string) => ({
  name: Name,
  url: Type.String({ pattern: urlPattern, maxLength: 2000, description: `${url} Redirects are not followed.` }),
  token: Type.Optional(CustomSecret('discovery-token', tokenPattern, 10717, token)),
  authority: annotated(
    StoreName(
      'https: name of the CA in the certificate store that must have issued the server certificate. Left out: the system’s CAs.',
    ),
    { refersTo: 'authority' },
  ),
  certificate: annotated(
    StoreName('https: name of the key pair in the certificate store to present as a client certificate.'),
    { refersTo: 'key-pair' },
  ),
})
export type SourceConnection = Static<TObject<ReturnType<typeof connectionFields>>>
