/** What `haechi import` adds for F5 files: the table of virtual servers, and the certificates of a UCS archive. */
import type { CertificateResult, CertificateView } from '../../../api/contract/types.ts'
import type { CertificateNeed } from '../../../import/draft/draft.ts'
import type { FileStore } from '../../../import/f5/archive/file-store.ts'
import type { Conversion } from '../../../import/conversion.ts'
import type { Connection } from '../../core/connection.ts'
import { exit, Failure, paint, printable, table, type Terminal } from '../../core/terminal.ts'

const colours = { ready: 'green', differs: 'yellow', locked: 'red' } as const

/** One row for each selected virtual server, and the totals. Empty for other formats. */
export function virtualServerReport(file: string, { virtualServers }: Conversion, terminal: Terminal): string[] {
  if (virtualServers === undefined) return []
  const chosen = virtualServers.filter(({ selected }) => selected)
  const rows = chosen.map(({ name, destination, status, notes }) => {
    const relevant = notes.filter(({ kind }) => kind !== 'needless')
    const first = relevant.find(({ blocks }) => blocks) ?? relevant[0]
    const place = first === undefined ? '' : printable(`${first.file ?? file}:${first.line}`)
    return [
      printable(name),
      printable(destination),
      paint(terminal, colours[status], status),
      `${relevant.length}`,
      place,
    ]
  })
  const totals = Object.keys(colours).map((one) => `${chosen.filter(({ status }) => status === one).length} ${one}`)
  if (chosen.length < virtualServers.length) totals.push(`${virtualServers.length - chosen.length} not selected`)
  const headings = ['VIRTUAL SERVER', 'DESTINATION', 'STATUS', '>NOTES', 'FIRST NOTE']
  return ['', table(terminal, headings, rows).trimEnd(), `Virtual servers: ${totals.join(', ')}.`]
}

/** Whether a certificate can be added from the archive. */
export function certificateOffer(need: CertificateNeed, store: FileStore): string {
  const upload = store.upload(need)
  return `${need.name}: ${'fault' in upload ? upload.fault.text : `--upload-certificates adds ${need.file} from the archive`}`
}

/** Adds the certificates that the cluster does not have. A refused one does not stop the others, and fails the command. */
export async function uploadCertificates(
  needs: readonly CertificateNeed[],
  store: FileStore,
  api: Connection,
  terminal: Terminal,
): Promise<void> {
  const stored = new Set((await api.call<CertificateView[]>('GET', '/certificates')).map(({ name }) => name))
  let failed = 0
  const add = async (need: CertificateNeed): Promise<string> => {
    if (stored.has(need.name)) return 'kept the stored certificate of this name; check that it is the right one'
    try {
      const body = store.upload(need)
      if ('fault' in body) throw new Failure(body.fault.text)
      const headers = { 'if-none-match': '*' }
      const { warnings } = await api.call<CertificateResult>('PUT', `/certificates/${need.name}`, { body, headers })
      return ['added', ...warnings].join('; ')
    } catch (error) {
      if (!(error instanceof Failure)) throw error
      failed++
      return `not added: ${error.message}`
    }
  }
  for (const need of needs) terminal.err(`Certificate ${need.name}: ${printable(await add(need))}\n`)
  if (failed > 0) throw new Failure(`${failed} of ${needs.length} certificates were not added`, exit.error)
}
