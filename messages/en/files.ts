/** Uploaded files: problems with their content, references and audit entries. */
import { defineMessages } from '../message.ts'

export const filesMessages = defineMessages('files', {
  empty: 'the file is empty',
  tooLarge: 'the file is larger than {{maxMiB}} MiB when unpacked',
  zipEncrypted: 'the ZIP archive has a password; pack it without one',
  zipMethod: 'the ZIP archive uses an unsupported compression method; pack it with Deflate',
  zipEntries: 'the ZIP archive has more than {{max}} entries',
  officeDocument:
    'the file is an Office document, such as .xlsx; to load a map, save it as CSV and use `haechi map load`',
  nameEncoding:
    'the file names in the archive cannot be decoded; give their encoding (`--encoding`), such as cp949, cp850 or shift_jis',
  unknownEncoding: '"{{encoding}}" is not a known encoding; examples are cp949, cp850 and shift_jis',
  encodingNeedsArchive: 'an encoding applies only to the file names in an archive',
  damagedArchive: 'the archive is damaged: {{cause}}',
  severalDatabases: 'the archive has {{count}} databases; unpack it and upload one',
  unknownKind: 'the file is neither {{others}} nor {{last}}',
  damagedDatabase: 'the database is damaged: {{cause}}',
  noGeoRecords: 'the database has no countries or ASNs in a supported layout',
  kindChanged: 'files of different kinds cannot replace each other; remove {{name}} first',
  tooMany: 'a cluster holds at most {{max}} files',
  storeFull: 'all files together would exceed {{maxMiB}} MiB when compressed',
  interrupted: 'the upload was interrupted; upload the file again',
  busy: 'other uploads are in progress; try again in a minute',
  unknownFile:
    'there is no file named "{{name}}"; upload it with `haechi files put`, or add it to the directory of `haechi run --files`',
  noCountries: 'the file "{{name}}" has no countries',
  noAsns: 'the file "{{name}}" has no ASNs',
  noFile: 'There is no file named "{{name}}".',
  inUse: 'The file "{{name}}" is used by {{field}}. Remove that reference first.',
  lacksContents: 'The new file lacks the data that {{field}} needs. Nothing was changed.',
  expectedBody: 'Send the file as the request body, with the content type application/octet-stream.',
  added: 'file {{name}} added: {{bytes}} bytes, SHA-256 {{sha256}}',
  replaced: 'file {{name}} replaced: {{bytes}} bytes, SHA-256 {{sha256}}',
  noEarlierVersion: 'The file "{{name}}" has no previous version.',
  versionGone: 'The file "{{name}}" has changed since you read it. Nothing was changed.',
  rolledBack: 'file {{name}} rolled back to SHA-256 {{sha256}}',
  removed: 'file {{name}} removed',
  restored: 'files: {{names}}',
})
