/** The sites as results of Ctrl+K. */
import { IconWorldWww } from '@tabler/icons-react'
import { call } from '../../../../webui/src/api/client.ts'
import type { PaletteLink } from '../../../../webui/src/features/feature.ts'
import type { Site } from '../api-schemas.ts'
import { sitePath } from './data/queries.ts'
import { queries } from '../../../../webui/src/api/queries.ts'
import { policyHref } from '../../../../webui/src/draft/model/sites.ts'
import type { ConfigView } from '../../../api/contract/types.ts'
import { unroutedPolicies } from './policy/entry.ts'
import { revisionOf } from '../../../../webui/src/draft/model/revisions.ts'

export async function siteLinks(): Promise<PaletteLink[]> {
  const sites = await call<readonly Site[]>('GET', '/sites')
  const document = queries.getQueryData<ConfigView>(['config'])?.document
  const link = (label: string, href: string): PaletteLink => ({ label, kind: 'nav.sites', href, icon: IconWorldWww })
  return [
    ...sites.map(({ host }) => link(host, sitePath(host))),
    ...(document ? unroutedPolicies(revisionOf(document).expanded) : []).map((site) =>
      link(site.hosts[0] ?? site.name, policyHref(site)),
    ),
  ]
}
