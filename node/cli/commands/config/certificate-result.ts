/** Describes a change of the certificate store. */
import type { CertificateResult } from '../../../api/contract/types.ts'
import { localTime, paint, printable, type Terminal } from '../../core/terminal.ts'

/** `isDry`: nothing was changed. */
export function resultText(
  terminal: Terminal,
  { certificate, warnings, lostHosts, endsEarlier }: CertificateResult,
  isDry = false,
): string {
  const { name, version, notAfterEpochMs } = certificate
  const [first] = certificate.certificates
  const what = `${printable(first?.subject ?? '')}, until ${localTime(notAfterEpochMs).slice(0, 10)}`
  const lines = [
    isDry
      ? `${name} would be ${what}${version === 0 ? '' : `, replacing version ${version}`}. Nothing was changed.`
      : `${name} is in place: ${what} (version ${version}).`,
  ]
  const notes = [
    ...lostHosts.map(
      ({ host, field }) =>
        `${isDry ? 'There would be' : 'There is'} no certificate for ${host} any more, which ${field} serves.`,
    ),
    ...(endsEarlier ? ['It expires earlier than the certificate that it replaces.'] : []),
    ...warnings,
  ]
  for (const note of notes) lines.push(`${paint(terminal, 'yellow', 'note:')} ${printable(note)}`)
  if (!isDry && lostHosts.length > 0) lines.push(`To restore the previous version: haechi certificate rollback ${name}`)
  return `${lines.join('\n')}\n`
}
