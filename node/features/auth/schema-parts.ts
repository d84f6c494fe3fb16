/** Fields that several types of authentication providers have. */
import Type, { type Static } from 'typebox'
import { authMessages } from './messages/en.ts'
import {
  closed,
  HeaderName,
  managedFields,
  NonEmptyText,
  OptionalField,
  PrintableText,
} from '../../config/schema/base/parts.ts'
import { Secret } from '../../config/schema/base/secret.ts'

/** Without credentials: everyone who may read the configuration sees it. */
const urlPattern = '^https?://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?(/[!"$-~]*)?$'

export const authPatternText = { [urlPattern]: authMessages.urlText() }

/** Of the providers that a Kubernetes controller can create. */
export const managedProviderFields = { managedBy: managedFields.managedBy }

export const AuthSecret = (description: string) => Secret('auth-secret', description)

export const AuthUrl = (description: string) => Type.String({ pattern: urlPattern, maxLength: 2000, description })

export const Authority = OptionalField(
  NonEmptyText(
    63,
    'https: name of the CA in the certificate store that must have issued the server certificate. Left out: the system’s CAs.',
  ),
  { refersTo: 'authority' },
)

const ClaimName = PrintableText(
  255,
  'Name of the claim. If no claim has this name, dots select nested claims: `realm_access.roles`.',
)

const ClaimRule = Type.Object(
  {
    name: ClaimName,
    values: Type.Array(NonEmptyText(255, 'A value.'), {
      maxItems: 64,
      default: [],
      description:
        'The claim must equal one of these values, or be a list that contains one. `scope` and `scp` are split at spaces. Empty: the claim must be present.',
    }),
  },
  { ...closed, description: 'A required claim.' },
)
export type ClaimRule = Static<typeof ClaimRule>

export const ClaimRules = (description: string) => Type.Array(ClaimRule, { maxItems: 16, default: [], description })

const ClaimHeader = Type.Object(
  { claim: ClaimName, header: HeaderName('Name of the request header.') },
  {
    ...closed,
    description:
      'A claim that members get as a request header. Lists are joined with commas, objects are JSON, and an absent claim gives no header. `%`, non-ASCII and control characters, outer spaces and commas in list items are percent-encoded. Above 16 KiB of headers (OIDC: 32 KiB), the user gets 403.',
  },
)
export type ClaimHeader = Static<typeof ClaimHeader>

export const ClaimHeaders = Type.Array(ClaimHeader, {
  maxItems: 16,
  default: [],
  description:
    'Claims that members get as request headers. Headers and trailers of these names from clients are removed, also if spelled with `_` or `.`.',
})
