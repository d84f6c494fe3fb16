/** Edits a site's entry of `sites` in the draft. It never changes a route or a listener. */
import { Fragment, useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import { useCommandLevel } from '../../../../../webui/src/api/queries.ts'
import { PanelAction } from '../../../../../webui/src/display/Allowed.tsx'
import { FieldGrid, Panel } from '../../../../../webui/src/display/Panel.tsx'
import { Callout } from '../../../../../webui/src/display/Status.tsx'
import { InlineLink } from '../../../../../webui/src/display/Text.tsx'
import { bindEdited } from '../../../../../webui/src/draft/bind.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { ListField, namesOf } from '../../../../../webui/src/draft/Fields.tsx'
import { FoldingPart } from '../../../../../webui/src/draft/Fold.tsx'
import { ManagerMark } from '../../../../../webui/src/draft/ManagerMark.tsx'
import { policyHref, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { Names } from '../../../../../webui/src/pages/certificates/Names.tsx'
import { ErrorPageFields } from '../../../../../webui/src/pages/listeners/HttpSettings.tsx'
import type { ConfigurationDocument } from '../../../../api/contract/types.ts'
import type { SiteSettings } from '../../api-schemas.ts'
import type { SiteRoute } from '../page/model.ts'
import { covers, entryOf, policiesOf, withEntry, withoutEntry } from './entry.ts'
import { sourcesOf, type Surroundings } from './filters.ts'
import { PartSettings, useSettingTitles } from './PartSettings.tsx'
import { SitePaths } from './SitePaths.tsx'
import { Sources } from './Sources.tsx'

/** The command level from which a document can have `sites`. */
const sitesLevel = 9

interface Props {
  /** False: there is no such site, or its names are not known yet. */
  readonly isShown: boolean
  readonly document: ConfigurationDocument
  /** The names of the site, the page's first. */
  readonly hosts: readonly string[]
  readonly routes: readonly SiteRoute[]
  /** Undefined: the site has no applied routes. */
  readonly settings: SiteSettings | undefined
  /** The entry that the URL names. */
  readonly wanted: string | null
  /** Shown between the paths and the filters. */
  readonly children: ReactNode
}

export function PolicyEditor({ isShown, document, hosts, routes, settings, wanted, children }: Props) {
  const { t } = useTranslation(['sites', 'filterForms', 'console'])
  const { edit } = useEditing()
  const level = useCommandLevel()
  // An entry stays on the page when an edit changes its hosts or listeners.
  const [lastEdited, setLastEdited] = useState<string>()
  const entry = entryOf(document, hosts, [wanted, lastEdited, settings?.policy])
  const sites = document.sites ?? []
  const at = sites.indexOf(entry)
  const around = { routes, sites: policiesOf(document, hosts[0]!, routes).filter((site) => site !== entry) }
  // The key keeps these panels mounted when the editor appears around them.
  const between = <Fragment key="between">{children}</Fragment>
  const isKnown = isShown && (settings ?? level) !== undefined
  if (!isKnown || (settings?.canUsePolicy !== true && (level ?? 0) < sitesLevel))
    return (
      <>
        {between}
        {isKnown && <FiltersBeforeUpgrade around={around} />}
      </>
    )
  const edited: Edited<SitePolicy> = {
    pointer: `/sites/${at < 0 ? sites.length : at}`,
    value: entry,
    onChange: (field, next) => {
      setLastEdited(next.name)
      edit(field, (old) => withEntry(old, next, hosts))
    },
  }
  const bind = bindEdited(edited)
  return (
    <>
      <ScopeNotes entry={entry} hosts={hosts} others={policiesOf(document, hosts[0]!, [])} />
      <SitePaths scope={<ScopeNotes entry={entry} hosts={hosts} others={[]} />} {...edited} around={around} />
      {between}
      <Panel
        title={t('filterForms:title')}
        note={t('policy.filtersNote')}
        actions={<ManagerMark path={`sites/${entry.name}`} />}
        flush
        testId="site-filters"
      >
        <PartSettings {...edited} around={around}>
          <FoldingPart
            title={t('console:http.errorPages')}
            pointers={[`${edited.pointer}/errorPages`]}
            holds={[entry.errorPages?.flatMap(({ statuses }) => statuses).join(', ')]}
            testId="site-errorPages"
          >
            <ErrorPageFields {...bind.field('errorPages')} />
          </FoldingPart>
          {at >= 0 && (
            <FoldingPart
              folded
              title={t('policy.scope')}
              pointers={['hosts', 'listeners', 'formerPools'].map((field) => `${edited.pointer}/${field}`)}
              holds={[entry.name, entry.listeners?.join(', ') ?? t('policy.allListeners')]}
            >
              <FieldGrid columns={2}>
                <ListField {...bind.list('hosts')} textKey="sites:policy.hosts" />
                <ListField
                  {...bind.list('listeners')}
                  textKey="sites:policy.listeners"
                  suggestions={namesOf(document.listeners.filter(({ protocol }) => protocol.startsWith('http')))}
                />
                <ListField
                  {...bind.list('formerPools')}
                  textKey="sites:policy.formerPools"
                  suggestions={namesOf(document.pools)}
                />
              </FieldGrid>
              <PanelAction mt="sm" onClick={() => edit('', (old) => withoutEntry(old, entry.name))}>
                {t('policy.remove')}
              </PanelAction>
            </FoldingPart>
          )}
        </PartSettings>
      </Panel>
    </>
  )
}

/** Where the edited entry covers more or less than the site, and which other entries match. */
function ScopeNotes(props: Pick<Props, 'hosts'> & { readonly entry: SitePolicy; readonly others: SitePolicy[] }) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { entry, hosts } = props
  const others = props.others.filter((site) => site !== entry)
  const notes = [
    ['alsoCovers', entry.hosts.filter((host) => !hosts.includes(host.toLowerCase()))],
    ['doesNotCover', hosts.filter((host) => !covers(entry, host))],
    ['onlyOn', entry.listeners ?? []],
  ] as const
  const shown = notes.filter(([, names]) => names.length > 0)
  if (shown.length + others.length === 0) return null
  return (
    <Callout kind={shown.length > 0 ? 'warn' : 'info'} role="note" mb="sm" data-testid="site-scope">
      {shown.map(([key, names]) => (
        <div key={key}>
          {t(key)} <Names names={names} />
        </div>
      ))}
      {others.map((site) => (
        <div key={site.name}>
          {t('otherPolicy')} <InlineLink href={policyHref(site)}>{site.name}</InlineLink> (<Names names={site.hosts} />
          {site.listeners?.map((name) => `, ${t('source.listener', { name })}`)})
        </div>
      ))}
    </Callout>
  )
}

function FiltersBeforeUpgrade({ around }: { readonly around: Surroundings }) {
  const { t } = useTranslation(['sites', 'filterForms'])
  const titles = [...useSettingTitles()].filter(([field]) => sourcesOf(around, field).length > 0)
  return (
    <Panel title={t('filterForms:title')} flush testId="site-filters">
      <div className="h-site-filter">{t('policy.needsUpgrade')}</div>
      {titles.map(([field, title]) => (
        <div key={field} className="h-site-filter" data-testid={`filter-${field}`}>
          <Text fw={500}>{title}</Text>
          <Sources around={around} field={field} />
        </div>
      ))}
    </Panel>
  )
}
