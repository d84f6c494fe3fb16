/** Checks the expiry and the chains of certificates. Pure. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { messageAt } from '../../../messages/message.ts'
import { type Evidence, type Finding, finding } from './finding.ts'

const dayMs = 86_400_000

export function* checkCertificates({ overview, certificates }: Evidence): Generator<Finding> {
  for (const certificate of overview.expiring ?? []) {
    const { name, state, notAfterEpochMs } = certificate
    const leftMs = notAfterEpochMs - overview.atEpochMs
    const time = `${new Date(notAfterEpochMs).toISOString().slice(0, 16)}Z`
    const detail = alarmsMessages.expiry({ what: messageAt(certificate, 'what'), time })
    const more = { detail, sites: certificates?.hosts.get(name), dueTo: [`acme-failing/${name}`] }
    if (leftMs <= 0) yield finding('critical', 'certificate-expired', name, more)
    else if (state === 'soon') yield finding('info', 'certificate-expiring', name, { ...more, stage: '30' })
    else if (leftMs > dayMs) yield finding('warning', 'certificate-expiring', name, { ...more, stage: '7' })
    else yield finding('critical', 'certificate-expiring', name, { ...more, stage: '1' })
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
