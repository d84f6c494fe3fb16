/** Checks that hosts have certificates, and that their chains are complete. Pure. */
import { type Evidence, type Finding, finding } from './finding.ts'

const maxNamed = 5

export function* checkCertificates({ certificates, uncoveredHosts }: Evidence): Generator<Finding> {
  for (const [listener, hosts] of uncoveredHosts ?? []) {
    const sites = hosts.map(({ host }) => host)
    const detail = sites.slice(0, maxNamed).join(', ') + (sites.length > maxNamed ? `, … (${sites.length})` : '')
    const dueTo = hosts.every(({ order }) => order !== undefined)
      ? hosts.map(({ order }) => `acme-failing/${order}`)
      : []
    yield finding('critical', 'certificate-missing', listener, { detail, sites, dueTo })
  }
  for (const [name, issuer] of certificates?.missingIssuers ?? []) {
    const topic = [`issuer/${issuer}`]
    const sites = certificates?.hosts.get(name)
    // Any other issuer may be a private root, which clients have.
    const isQuiet = certificates?.intermediates?.has(issuer) !== true
    const more = { detail: issuer, sites, isQuiet, explains: topic, dueTo: topic }
    yield finding(isQuiet ? 'info' : 'warning', 'chain-incomplete', name, more)
  }
}
