/** Uploaded files: problems with their content, references and audit entries. */
import { defineMessages } from '../../message.ts'

export const filesMessages = defineMessages('files', {
  empty: 'the file is empty',
  tooLarge: 'the file is larger than {{maxMiB}} MiB when unpacked',
  zip: 'ZIP archives are not supported; use the .mmdb, .mmdb.gz or .tar.gz download',
  damagedArchive: 'the archive is damaged: {{cause}}',
  severalDatabases: 'the archive has {{count}} databases; unpack it and upload one',
  unknownFormat: 'the file is neither a complete MMDB database nor a WAF rule set',
})
