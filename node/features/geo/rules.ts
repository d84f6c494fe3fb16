/** Country and ASN rules name real countries, have their database, and are on a listener that can apply them. */
import { geoMessages } from './messages/en.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { countryCodes } from '../../config/values/countries.ts'
import { variablesIn } from '../../config/values/variables.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { templateFinder } from '../../config/rules/templates.ts'
import { matchFinder } from '../../config/schema/rule-parts.ts'

export const geoRules: FeatureRules = { check: checkGeo }

const geoMatchesOf = matchFinder(({ countries, asns }) => (countries ?? asns) !== undefined)
const templatesOf = templateFinder((text) => text.includes('geo_'))

function checkGeo(document: ExpandedDocument, out: ProblemList): void {
  const needs = (database: 'country' | 'asn', field: string): void => {
    if (document.geoDatabases?.[database] === undefined) out.add(field, geoMessages.needsDatabase({ database }))
  }
  const checkAsns = (asns: readonly number[] | undefined, field: string): void => {
    if (asns !== undefined && asns.length > 0) needs('asn', field)
  }
  const checkCountries = (codes: readonly string[] | undefined, field: string): void => {
    if (codes === undefined || codes.length === 0) return
    needs('country', field)
    for (const [index, code] of codes.entries()) {
      if (code.toUpperCase() === 'UK') out.add(`${field}/${index}`, geoMessages.unitedKingdom())
      else if (!countryCodes.has(code.toUpperCase())) out.add(`${field}/${index}`, geoMessages.unknownCountry({ code }))
    }
  }

  for (const { text, field } of templatesOf(document)) {
    const used = variablesIn(text).map(({ variable }) => variable)
    if (used.includes('geo_country')) needs('country', field)
    if (used.includes('geo_asn')) needs('asn', field)
  }
  for (const { settings, field } of usesOf(document, 'geo')) {
    const { allowCountries, denyCountries, allowAsns, denyAsns } = settings
    if (allowCountries.length + denyCountries.length + allowAsns.length + denyAsns.length === 0)
      out.add(field, geoMessages.noRule())
    checkCountries(allowCountries, `${field}/allowCountries`)
    checkCountries(denyCountries, `${field}/denyCountries`)
    checkAsns(allowAsns, `${field}/allowAsns`)
    checkAsns(denyAsns, `${field}/denyAsns`)
  }
  for (const [{ countries, asns }, field] of geoMatchesOf(document)) {
    checkCountries(countries, `${field}/countries`)
    checkAsns(asns, `${field}/asns`)
  }
}
