/** The daily jobs of a site as settings, with the dialog of the one that is open. */
import { useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import type { EditBody } from '../../api-schemas.ts'
import type { SiteProps } from '../edit/change.tsx'
import { AddressJob, DomainJob, HealthJob, HttpsJob, JobDialog, StickyJob } from './dialogs.tsx'
import type { Setting } from './SettingsPanel.tsx'

/** @param site undefined: its routes cannot be edited */
export function useJobs(site: SiteProps | undefined): { readonly jobs: Setting[]; readonly dialog: ReactNode } {
  const { t } = useTranslation('sites', { keyPrefix: 'jobs' })
  const [dialog, setDialog] = useState<ReactNode>()
  if (site === undefined) return { jobs: [], dialog }
  const { sticky, healthPath, addresses, redirects, pool, shares } = site.settings
  const props = { ...site, close: () => setDialog(undefined) }
  const show = (next: ReactNode) => () => setDialog(next)
  const off = (title: string, body: EditBody, host = site.host) =>
    show(<JobDialog {...props} target={host} title={t('offTitle', { title })} body={body} isOff />)
  const plain = addresses.filter(({ protocol }) => protocol === 'http')
  const upgraded = plain.filter(({ redirectsToHttps }) => redirectsToHttps)
  const places = [...Map.groupBy(addresses, ({ address }) => address)]
  const ofPools: Setting[] = [
    {
      id: 'job-sticky',
      title: t('sticky'),
      summary: sticky === 'none' ? undefined : sticky === 'cookie' || sticky === 'source' ? t(sticky) : sticky,
      open: show(<StickyJob {...props} />),
      turnOff: off(t('sticky'), { sticky: 'none' }),
    },
    {
      id: 'job-health',
      title: t('health'),
      summary: healthPath ?? undefined,
      open: show(<HealthJob {...props} />),
      turnOff: off(t('health'), { healthPath: '' }),
    },
  ]
  const ofRouting: Setting[] = [
    {
      id: 'job-https',
      title: t('https'),
      summary: upgraded.length === 0 ? undefined : t(upgraded.length === plain.length ? 'on' : 'partly'),
      open: upgraded.length > 0 && upgraded.length === plain.length ? undefined : show(<HttpsJob {...props} />),
      turnOff: off(t('https'), { https: { redirect: false } }),
    },
    ...places.flatMap(([address, ports]): Setting[] => {
      // Further ports of the only address are removed one by one.
      const isSplit = places.length === 1 && new Set(ports.map(({ protocol }) => protocol)).size < ports.length
      return (isSplit ? ports.map((one) => [one]) : [ports]).map((part) => {
        const removeAddress = isSplit ? `${address}:${part[0]!.port}` : address
        return {
          id: `job-address-${removeAddress}`,
          title: t('address'),
          summary: `${address} · ${part.map(({ protocol, port }) => `${protocol.toUpperCase()} ${port}`).join(', ')}`,
          turnOff: isSplit || places.length > 1 ? off(removeAddress, { removeAddress }) : undefined,
        }
      })
    }),
    { id: 'job-address', title: t('secondAddress'), open: show(<AddressJob {...props} />) },
    ...redirects.map((one) => ({
      id: `job-domain-${one.from}`,
      title: t('domain'),
      summary: `${one.from} → ${one.to}`,
      open: show(<DomainJob {...props} old={one} />),
      turnOff: off(one.from, { redirectTo: '' }, one.from),
    })),
    { id: 'job-domain', title: t('domain'), open: show(<DomainJob {...props} />) },
  ]
  const readOnly = ofRouting.flatMap(({ id, title, summary }) => (summary === undefined ? [] : { id, title, summary }))
  const jobs = [...(pool !== null || shares.length > 0 ? ofPools : []), ...(site.isInRoutes ? readOnly : ofRouting)]
  return { jobs, dialog }
}
