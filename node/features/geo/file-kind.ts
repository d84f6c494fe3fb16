/** MMDB databases as they are downloaded: `.mmdb`, `.mmdb.gz`, or MaxMind's `.tar.gz`. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { MessageError } from '../../../messages/message.ts'
import { GeoDatabase, metadataStart } from '../../traffic/proxy/geo/database.ts'
import type { FileKind } from '../../services/file-kind.ts'
import { filesInTar } from '../../services/archives/tar.ts'
import { fileContents, type FileContents } from '../../state/files.ts'
import { filesMessages } from '../../../messages/en/files.ts'
import { geoMessages } from './messages/en.ts'

/** Excludes the `._` files that macOS adds. */
const databaseName = /(^|\/)[^./][^/]*\.mmdb$/i
const sampledRecords = 1000
const recordsPerTurn = 50
const lacks = { country: filesMessages.noCountries, asn: filesMessages.noAsns }

export const mmdbFile: FileKind = {
  name: 'mmdb',
  title: 'MMDB databases',
  description: 'an MMDB database (.mmdb, .mmdb.gz or .tar.gz)',
  expected: geoMessages.database(),
  async unpack({ plain, isTar }) {
    if (!isTar) return metadataStart(plain) >= 0 ? plain : undefined
    const databases = await filesInTar(plain, databaseName)
    if (databases.length > 1) throw new MessageError(filesMessages.severalDatabases({ count: databases.length }))
    return databases[0]
  },
  async inspect(bytes) {
    const found = new Set<FileContents>()
    let database: GeoDatabase
    try {
      database = new GeoDatabase(bytes)
      let count = 0
      for (const { country, asn } of database.sample(sampledRecords)) {
        if (country !== '') found.add('country')
        if (asn !== 0) found.add('asn')
        if (++count % recordsPerTurn === 0) await nextTurn()
      }
    } catch (error) {
      throw new MessageError(filesMessages.damagedDatabase({ cause: (error as Error).message }))
    }
    if (found.size === 0) throw new MessageError(filesMessages.noGeoRecords())
    const contents = fileContents.filter((one) => found.has(one))
    return { contents, databaseType: database.type, builtEpochMs: database.builtEpochMs }
  },
  references: ({ geoDatabases }) =>
    (['country', 'asn'] as const).flatMap((needs) => {
      const name = geoDatabases?.[needs]
      return name === undefined ? [] : { field: `/geoDatabases/${needs}`, name, needs, lacks: lacks[needs] }
    }),
}
