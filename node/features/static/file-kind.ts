/** Uploaded static files: any archive that is of no other kind. */
import type { FileKind } from '../../services/file-kind.ts'
import { staticFilesMessages } from './messages/en.ts'
import { readArchive } from './service/archive.ts'
import { prepareSite } from './service/prepare.ts'
import { staticUses } from './values.ts'

export const staticSiteFile: FileKind = {
  name: 'static-site',
  title: 'static sites',
  description: 'an archive of static files (.zip, .tar or .tar.gz)',
  expected: staticFilesMessages.archive(),
  unpack: ({ plain, isTar }, options) => (isTar ? prepareSite(plain, options) : undefined),
  async inspect(bytes) {
    await readArchive(bytes)
    return { contents: ['static-site'], databaseType: '', builtEpochMs: 0 }
  },
  references: (document) =>
    staticUses(document).flatMap(({ settings: { archive: name }, field }) =>
      name === undefined
        ? []
        : { field: `${field}/archive`, name, needs: 'static-site', lacks: staticFilesMessages.notArchive },
    ),
}
