/** Problems of country and ASN rules. */
import { defineMessages } from '../../../../messages/message.ts'

export const geoMessages = defineMessages('geo', {
  reviewCause: 'the country and ASN rules',
  expectedCountry: 'a two-letter country code such as KR',
  unknownCountry: '"{{code}}" is not a country code of ISO 3166-1',
  unitedKingdom: 'the code of the United Kingdom is GB',
  needsDatabase: 'needs a database; set `geoDatabases.{{database}}`',
  database: 'a complete MMDB database',
  noRule: 'needs at least one country or ASN to allow or deny',
  deniedLost: 'The new database {{name}} lacks most networks of {{names}}, so their clients are no longer denied.',
  allowedLost: 'The new database {{name}} lacks most networks of {{names}}, so their clients are no longer allowed.',
  located: 'The client’s country is {{country}}, and its ASN is {{asn}}.',
})
