/** The certificates of `haechi run`: those of a directory, which SIGHUP reloads, and a rotating SVID. */
import type { DataPlane } from '../child/data-plane.ts'
import type { Log } from '../observe/node-log/log.ts'
import { noMaterial, withCertificates, type Certificates, type TlsMaterial } from '../traffic/proxy/tls/material.ts'
import {
  ocspCheckFor,
  readCertificatesInSteps,
  withoutStale,
  type CertificatesRead,
  type ParsedPairs,
} from './commands/config/certificate-directory.ts'
import { inSlices } from '../base/slices/slices.ts'
import { clientUsageFault } from '../traffic/certificates/client-usage.ts'
import type { ConfigurationDocument, ExpandedDocument } from '../config/schema/document.ts'

/** Interval between checks for expired OCSP responses. */
const ocspCheckEveryMs = 60_000

interface Sources {
  /** Directory of certificates (`commands/config/certificate-directory.ts`); without it there are none. */
  readonly certificates?: string
  /** Directory of a rotating SVID (`run-svid.ts`). */
  readonly svid?: string
}

export interface ServedCertificates {
  /** Logs the client certificates of pools that members would reject. Call it before a document is applied. */
  checkUsage(document: ExpandedDocument): void
  active(): TlsMaterial | undefined
  /** Reads the directory again. If that fails, the previous certificates stay active. */
  reload(): Promise<void>
}

/**
 * Gives the certificates to the data plane, and keeps them up to date.
 * @param certificates the contents of the directory at the start
 * @param parsedPairs the cache that was filled when they were read
 */
export async function serveCertificates(
  plane: DataPlane,
  options: Sources,
  certificates: Exclude<CertificatesRead, { error: string }> | undefined,
  parsedPairs: ParsedPairs,
  log: Log,
): Promise<ServedCertificates> {
  let inUse: TlsMaterial | undefined
  let svid: Certificates = noMaterial
  let pools: ConfigurationDocument['pools'] = []
  const logUsageFaults = (): void => {
    const presented = new Set(pools.map(({ tls }) => tls?.certificate))
    for (const { name, chain } of inUse?.keyPairs ?? []) {
      const fault = presented.has(name) ? clientUsageFault({ pools }, name, chain) : undefined
      if (fault !== undefined) log('warn', fault.text)
    }
  }
  const checkUsage = (document: ExpandedDocument): void => {
    pools = document.pools
    logUsageFaults()
  }
  const useCertificates = ({ material, warnings }: Exclude<CertificatesRead, { error: string }>): Promise<void> => {
    for (const warning of warnings) log('warn', warning)
    inUse = withCertificates(material, svid)
    logUsageFaults()
    return plane.useCertificates(inUse)
  }
  if (certificates !== undefined) await useCertificates(certificates)
  if (options.svid !== undefined) {
    const { followSvid } = await import('./run-svid.ts')
    await followSvid(options.svid, log, (renewed) => {
      svid = renewed
      return useCertificates({ material: inUse ?? noMaterial, warnings: [] })
    })
  }
  setInterval(() => {
    if (inUse === undefined) return
    const current = withoutStale(inUse, Date.now())
    if (current === inUse) return
    log(
      'warn',
      `OCSP responses in ${options.certificates} have expired and are no longer stapled: replace them, then send SIGHUP`,
    )
    inUse = current
    void plane.useCertificates(current)
  }, ocspCheckEveryMs).unref()
  const reload = async (): Promise<void> => {
    if (options.certificates === undefined) return
    const checkOcsp = await ocspCheckFor(options.certificates)
    const fresh = await inSlices(readCertificatesInSteps(options.certificates, Date.now(), parsedPairs, checkOcsp))
    if ('error' in fresh) log('error', `${fresh.error}; the previous certificates stay active`)
    else void useCertificates(fresh).then(() => log('info', 'certificates read again'))
  }
  return { active: () => inUse, checkUsage, reload }
}
