/** Uploaded static files: any archive that is of no other kind. */
import type { SiteEntry } from '../../config/schema/site.ts'
import { entriesWhere } from '../../config/values/per-part.ts'
import type { FileKind, FileReference } from '../../services/file-kind.ts'
import { staticFilesMessages } from './messages/en.ts'
import { readArchive } from './service/archive.ts'
import { prepareSite } from './service/prepare.ts'
import { staticUses } from './values.ts'

const sitesWithFiles = entriesWhere((site: SiteEntry) => [site, ...(site.paths ?? [])].some((one) => one.static))

const referenceTo = (name: string | undefined, field: string): FileReference[] =>
  name === undefined
    ? []
    : [{ field: `${field}/archive`, name, needs: 'static-site', lacks: staticFilesMessages.notArchive }]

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
  references: (document) => staticUses(document).flatMap(({ settings, field }) => referenceTo(settings.archive, field)),
  referencesOfSites: ({ sites = [] }) =>
    sitesWithFiles(sites).flatMap(([i, site]) => [
      ...referenceTo(site.static?.archive, `/sites/${i}/static`),
      ...(site.paths ?? []).flatMap((path, j) => referenceTo(path.static?.archive, `/sites/${i}/paths/${j}/static`)),
    ]),
}
