/** Checks the chains of certificates. Pure. */
import { type Evidence, type Finding, finding } from './finding.ts'

export function* checkCertificates({ certificates }: Evidence): Generator<Finding> {
  for (const [name, issuer] of certificates?.missingIssuers ?? []) {
    const topic = [`issuer/${issuer}`]
    const sites = certificates?.hosts.get(name)
    // Any other issuer may be a private root, which clients have.
    const isQuiet = certificates?.intermediates?.has(issuer) !== true
    const more = { detail: issuer, sites, isQuiet, explains: topic, dueTo: topic }
    yield finding(isQuiet ? 'info' : 'warning', 'chain-incomplete', name, more)
  }
}
