/** Messages of directory sign-in. */
import { defineMessages } from '../../../../messages/message.ts'

export const directoryMessages = defineMessages('directory', {
  urlText: 'a URL such as "ldaps://ldap.example.com" or "ldap://ldap.example.com:389"',
  hostText: 'a host name or an IP address, without a port',
  attributeText: 'an attribute name such as "uid"',
  forbidden:
    'Only administrators can change `directory`, and not with a token that is limited to topics. Send it as GET /api/v1/config returns it, with its secrets still encrypted.',
  scheduleForbidden: 'only administrators with full access can change `directory`',
  regainsRole:
    'This change puts the group {{group}} back into `{{field}}`, so its members can sign in with that role again.',
  maySuspend:
    'Directory users who do not match the new `{{field}}` are suspended, and their API tokens stop working. Test the new settings with one of them first.',
  oneProtocol: 'set exactly one of `ldap` and `radius`',
  ldapTimeout: 'expected at most 30s for an LDAP server',
  noServers: 'at least one server is required',
  stepFailed: '{{place}} failed: {{detail}}',
  noGroups: 'at least one role needs a group',
  belowRecheck: 'must be at least twice `recheckInterval`',
  needsCluster: 'directory sign-in needs a cluster, because `haechi run` has no users',
  notDn: 'expected a full DN such as "cn=ops,dc=example,dc=com"',
  bindPair: '`bindDn` and `bindPassword` must be set together',
  notFilter: 'expected an LDAP filter such as "(employeeType=staff)", without a placeholder for the user name',
  connectionClosed: 'The server closed the connection.',
  timeout: 'No response within {{ms}} ms.',
  untrustedCertificate:
    'The server’s certificate is not trusted ({{cause}}). Upload its root and intermediate CAs under Certificates, and select them as the trusted CA (`authority`).',
  noStartTls: 'The server did not accept StartTLS. Enable TLS on the server, or use ldaps:// for a TLS port.',
  noSuchUser: 'No matching user was found below {{baseDn}}.',
  ambiguousUser: 'Several users have this name.',
  disabled: 'The account is disabled or has expired.',
  unreadableName: 'The service account cannot read the attribute {{attribute}}.',
  tooManyGroups: 'The user is in more than {{max}} groups. Set a narrower `groupBaseDn`.',
  emptyPassword: 'The password is empty or contains a NUL character.',
  invalidName: 'A user name has up to 100 ASCII letters, digits, apostrophes and the characters . _ + @ -',
  noRole: 'None of the user’s groups is mapped to a role.',
  secretUnreadable: 'The stored secret cannot be decrypted. Enter it again.',
  accountRefused:
    'The directory has refused the service account’s password. Further attempts are paused, so that they do not lock the account. Correct `bindPassword`, or run `haechi directory test USER` if the account has been repaired.',
  unknownAuthority: 'The certificate store has no CA named {{name}}.',
  unavailable: 'The directory is unavailable. Try again later, or sign in as a local user.',
  notStored: 'The user could not be saved: {{cause}}',
  aliasHasSecondFactor: 'the name differs only in its realm from {{name}}, who has a second factor',
  possibleAlias:
    'a new name may be an alias of a user with a second factor; if it is not, add it to `directory.radius.newUsers`',
  otherAccount:
    '{{name}} has API tokens or a second factor of another directory account; remove that user to reuse the name',
  nameTaken: '{{name}} is a user of the identity provider.',
  refused: 'directory sign-in failed at the step {{step}}',
  notConfigured: 'Directory sign-in is not configured.',
  invalidSettings: 'The directory settings are invalid.',
  noRadiusTokens:
    'RADIUS users cannot own API tokens, because RADIUS does not report removed users. Create the token for a local user.',
  unverified: 'The directory has not confirmed this user.',
  recheckFailed: 'directory users cannot be checked: {{cause}}',
})
