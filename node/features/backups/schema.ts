/** The settings of scheduled backups. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, closed, durationPattern, Name, OptionalField, Port } from '../../config/schema/base/parts.ts'
import { AsciiSecret, CustomSecret, Secret } from '../../config/schema/base/secret.ts'
import { backupsMessages } from './messages/en.ts'

const timePattern = '^([01]?[0-9]|2[0-3]):[0-5][0-9]$'
const passphrasePattern = '^([^\\x00-\\x1f\\x7f]{12,256}|sealed:[A-Za-z0-9_-]{40,1500})$'
// These texts reach OpenSSH, so none can become an option, end a quoted word, or contain a wildcard.
const hostPattern = '^([A-Za-z0-9][A-Za-z0-9_.-]*|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$'
const wordPattern = '^[A-Za-z0-9_][A-Za-z0-9_.@-]*$'
const directoryPattern = '^[^\\x00-\\x20\\x7f"\'\\\\*?\\[~-][^\\x00-\\x1f\\x7f"\'\\\\*?\\[]*$'
const privateKeyPattern =
  '^(\\s{0,9}-----BEGIN [A-Z ]{0,10}PRIVATE KEY-----[ -~\\r\\n\\t]{60,8000}|sealed:[A-Za-z0-9_-]{40,11000})$'
const endpointPattern = '^https?://([A-Za-z0-9_.-]+|\\[[0-9A-Fa-f:.]+\\])(:[1-9][0-9]{0,4})?/?$'
const folderPattern = '^[A-Za-z0-9_][A-Za-z0-9_.-]*(/[A-Za-z0-9_][A-Za-z0-9_.-]*)*/?$'

const Text = (pattern: string, description: string) => Type.String({ pattern, maxLength: 255, description })

const Sftp = Type.Object(
  {
    host: Text(hostPattern, 'Host name or address of the server.'),
    port: OptionalField(Port('TCP port. Left out: 22.'), { implied: 22 }),
    hostKey: Type.String({
      maxLength: 3000,
      description:
        'The public key of the server: the line in its `.pub` file, or one line from `ssh-keyscan`. Ed25519, RSA and ECDSA work.',
    }),
    user: Text(
      wordPattern,
      'The account on the server. It must create and rename files, and for `keep` list and delete them.',
    ),
    password: Type.Optional(
      Secret('backup-sftp-password', 'The password of `user`. Keyboard-interactive sign-in is not supported.'),
    ),
    privateKey: Type.Optional(
      CustomSecret(
        'backup-sftp-key',
        privateKeyPattern,
        11_007,
        'A private key from `ssh-keygen`, without a passphrase. During a transfer, it is in a file in the data directory that only the user of the node can read.',
      ),
    ),
    directory: Type.Optional(Text(directoryPattern, 'An existing directory. Left out: the home directory.')),
  },
  { ...closed, description: 'An SFTP server. It needs `password` or `privateKey`.' },
)
export type Sftp = Static<typeof Sftp>

const S3 = Type.Object(
  {
    endpoint: annotated(Text(endpointPattern, 'The URL of the service, without the bucket.'), { hidden: true }),
    region: OptionalField(Text(wordPattern, 'The region of the bucket. Left out: us-east-1.'), {
      implied: 'us-east-1',
    }),
    bucket: Text(wordPattern, 'An existing bucket.'),
    folder: Type.Optional(Text(folderPattern, 'The key prefix, such as `haechi/seoul`. Left out: none.')),
    virtualHosted: OptionalField(
      Type.Boolean({ description: 'Puts the bucket into the host name instead of the path. Left out: false.' }),
      { implied: false },
    ),
    accessKeyId: Text(
      wordPattern,
      'The access key id. It needs `s3:PutObject`, and for `keep` `s3:ListBucket` and `s3:DeleteObject`. Temporary credentials and instance roles are not supported.',
    ),
    secretAccessKey: AsciiSecret('backup-s3-key', 'The secret access key.'),
    authority: OptionalField(
      Type.String({
        maxLength: 63,
        description: 'Name of the CA in the certificate store that verifies the server. Left out: the system’s CAs.',
      }),
      { refersTo: 'authority' },
    ),
  },
  { ...closed, description: 'A bucket of Amazon S3 or another service with Signature Version 4 and ListObjectsV2.' },
)
export type S3 = Static<typeof S3>

const Schedule = Type.Object(
  {
    name: Name,
    every: OptionalField(
      Type.String({
        pattern: durationPattern,
        description:
          'Time between backups. From 02:00, `6h` also runs at 08:00, 14:00 and 20:00, and `168h` on Sundays. Left out: 24h.',
      }),
      { implied: '24h' },
    ),
    atUtc: OptionalField(
      Type.String({
        pattern: timePattern,
        maxLength: 5,
        description: 'The time of day, in UTC, from which `every` counts. Left out: 02:00.',
      }),
      { implied: '02:00' },
    ),
    keep: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 10_000,
        description:
          'How many backups of this schedule to keep, including runs on request. Renaming or removing a schedule leaves its files. A versioned bucket keeps deleted ones until a lifecycle rule expires them. Left out: none is deleted.',
      }),
    ),
    passphrase: CustomSecret('backup-passphrase', passphrasePattern, 1507, 'Encrypts the backups. A restore needs it.'),
    sftp: Type.Optional(Sftp),
    s3: Type.Optional(S3),
  },
  { ...closed, description: 'A backup schedule. It needs either `sftp` or `s3`.' },
)
export type Schedule = Static<typeof Schedule>

export const backupsSchema = {
  document: {
    backups: OptionalField(
      Type.Array(Schedule, {
        maxItems: 8,
        description:
          'Scheduled encrypted backups. Only administrators can change them, and not with an API token that is limited to topics.',
      }),
      {
        describeEntry: backupsMessages.entry,
        administratorOnly: {
          forbidden: backupsMessages.forbidden(),
          skipped: backupsMessages.scheduleForbidden(),
          grantsAccess: true,
        },
      },
    ),
  },
  durationLimits: { every: { minimumMs: 60_000, maximumMs: 744 * 3600_000 } },
  patternText: {
    [timePattern]: backupsMessages.time(),
    [passphrasePattern]: backupsMessages.passphrase(),
    [hostPattern]: backupsMessages.host(),
    [wordPattern]: backupsMessages.word(),
    [directoryPattern]: backupsMessages.directory(),
    [privateKeyPattern]: backupsMessages.privateKey(),
    [endpointPattern]: backupsMessages.endpoint(),
    [folderPattern]: backupsMessages.folder(),
  },
} satisfies FeatureSchema
