/** The settings of the SNMP agent. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  Address,
  closed,
  NonEmptyText,
  OneOf,
  OptionalField,
  Port,
  prefixPattern,
} from '../../config/schema/base/parts.ts'
import { CustomSecret } from '../../config/schema/base/secret.ts'
import { snmpMessages } from './messages/en.ts'

// These texts go into snmpd's configuration, so no pattern allows a character that ends its token or line.
const secretCharacter = '[ !#-&(-\\[\\]-~]'
const secretPattern = (minLength: number): string =>
  `^(${secretCharacter}{${minLength},64}|sealed:[A-Za-z0-9_-]{40,200})$`
const userPattern = '^[A-Za-z][A-Za-z0-9_.-]{0,31}$'
const engineIdPattern = '^([0-9A-Fa-f]{2}){5,32}$'
const textPattern = '^[^\\x00-\\x20\\x7f#=][^\\x00-\\x1f\\x7f]*$'

const Community = (text: string) => Type.Optional(CustomSecret('snmp-community', secretPattern(1), 207, text))
const Password = (text: string) => CustomSecret('snmp-password', secretPattern(8), 207, text)
const UserName = (description: string) => Type.String({ pattern: userPattern, maxLength: 32, description })
const Text = (description: string) => Type.Optional(Type.String({ pattern: textPattern, maxLength: 255, description }))

const User = Type.Object(
  {
    name: UserName('The security name.'),
    authProtocol: OptionalField(
      OneOf(['sha', 'sha-256', 'sha-512'], { description: 'Authentication protocol. Left out: sha-256.' }),
      { implied: 'sha-256' },
    ),
    authPassword: Password('Authentication password.'),
    privacyProtocol: OptionalField(
      OneOf(['aes', 'aes-256'], { description: 'Encryption protocol. Left out: aes, which is AES-128.' }),
      { implied: 'aes' },
    ),
    privacyPassword: Password('Encryption password.'),
  },
  { ...closed, description: 'An SNMPv3 user. Its requests need the security level authPriv.' },
)

const Receiver = Type.Object(
  {
    address: Address,
    port: OptionalField(Port('UDP port. Left out: 162.'), { implied: 162 }),
    type: OptionalField(
      OneOf(['trap', 'inform'], { description: 'An inform is retried if it is not acknowledged. Left out: trap.' }),
      { implied: 'trap' },
    ),
    community: Community('Sends by SNMPv2c with this community.'),
    user: Type.Optional(UserName('Sends by SNMPv3 as this entry of `users`.')),
    engineId: Type.Optional(
      Type.String({
        pattern: engineIdPattern,
        maxLength: 64,
        description: 'The engine id of the receiver, in hexadecimal. Required for v3 informs.',
      }),
    ),
  },
  { ...closed, description: 'A receiver of notifications. It needs either `community` or `user`.' },
)

const NodeAddress = Type.Object(
  { node: NonEmptyText(63, 'Name of the node.'), address: Address },
  { ...closed, description: 'The address on which the agent of one node listens.' },
)

const Snmp = Type.Object(
  {
    allowedSources: Type.Array(
      Type.String({ pattern: prefixPattern, maxLength: 49, description: 'An address or a network.' }),
      { maxItems: 64, description: 'The addresses and networks that may send requests, by v2c or v3.' },
    ),
    port: OptionalField(Port('UDP port of the agent. Left out: 161.'), { implied: 161 }),
    listen: Type.Optional(
      Type.Array(NodeAddress, { maxItems: 64, description: 'A node without an entry listens on its cluster address.' }),
    ),
    community: Community('The SNMPv2c community. Left out: v2c requests get no response.'),
    users: Type.Optional(Type.Array(User, { maxItems: 16, description: 'SNMPv3 users.' })),
    location: Text('The value of sysLocation.'),
    contact: Text('The value of sysContact.'),
    receivers: OptionalField(
      Type.Array(Receiver, { maxItems: 8, description: 'They get alarms and VIP moves as traps or informs.' }),
      { identifiedBy: ['address', 'port'] },
    ),
    minimumSeverity: OptionalField(
      OneOf(['info', 'warning', 'critical'], {
        description: 'Alarms below this severity are not sent. Left out: warning.',
      }),
      { implied: 'warning' },
    ),
  },
  {
    ...closed,
    description:
      'A read-only SNMP agent on each node. Requires snmpd and nftables. Only administrators can change it. Left out: off.',
  },
)
export type Snmp = Static<typeof Snmp>

export const snmpSchema = {
  document: {
    snmp: OptionalField(Snmp, {
      administratorOnly: { forbidden: snmpMessages.forbidden(), skipped: snmpMessages.scheduleForbidden() },
    }),
  },
  patternText: {
    [secretPattern(1)]: snmpMessages.secret({ min: 1 }),
    [secretPattern(8)]: snmpMessages.secret({ min: 8 }),
    [userPattern]: snmpMessages.userName(),
    [engineIdPattern]: snmpMessages.engineId(),
    [textPattern]: snmpMessages.oneLine(),
  },
} satisfies FeatureSchema
