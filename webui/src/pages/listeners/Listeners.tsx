/** The list of listeners, with their addresses, targets and current traffic. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { useLocation } from 'wouter'
import type { ExpandedDocument, Listener } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { AddButton } from '../../display/Allowed.tsx'
import { byName, DataTable, type Column } from '../../display/DataTable.tsx'
import { place, useFormat } from '../../display/format.ts'
import { EmptyState, PageHead, Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { Rate } from '../../display/Values.tsx'
import { InlineLink, PageLink } from '../../display/Text.tsx'
import { useEditing } from '../../draft/document.tsx'
import { NameDialog } from '../../draft/NameDialog.tsx'
import { DraftMark, ManagedMark, ReadOnlyNote, WithDocument } from '../../draft/ObjectPage.tsx'
import { FromSites, useSitesOn } from '../../draft/SiteMark.tsx'
import { freeName, newListener, putListener } from '../../draft/model/operations.ts'
import { portOrigins, proposedPort } from '../../draft/model/ports.ts'
import { features, useFeatureText } from '../../features/installed.ts'
import { Slot } from '../../features/Slot.tsx'
import { AccessLists } from './AccessLists.tsx'
import { SharedFilterSettings } from './filters/SharedSettings.tsx'
import { localizeAll } from '../../words/localize.ts'
import { severityOf } from '../../overview/severity.ts'
import { ManagerMark } from '../../draft/ManagerMark.tsx'
import { addressesOf, placeNamesOf, vipNamesOf } from '../../../../node/config/values/listener-address.ts'

/** A new listener is on the first VIP and a free port. It has no pool: a guess could publish the wrong service. */
function proposedListener(name: string, document: ExpandedDocument): Listener {
  const vip = document.vips[0]?.name
  const listener = { ...newListener(name), ...(vip === undefined ? { address: '' } : { vip }) }
  return { ...listener, port: proposedPort(document, listener, 'http') }
}

/** Where a listener sends its traffic: to a pool, or to the feature that serves its protocol. */
function Target({ listener: { protocol, pool } }: { readonly listener: Listener }) {
  const text = useFeatureText()
  const page = features.flatMap(({ pages }) => pages ?? []).find((one) => one.protocol === protocol)
  if (page === undefined && pool === undefined) return <span className="h-dim">{text('listener.noPool')}</span>
  return (
    <InlineLink href={page?.href ?? `/pools/${pool}`}>
      {page === undefined ? pool : text(`nav.${page.word}`)}
    </InlineLink>
  )
}

function SitesMark({ listener }: { readonly listener: Listener }) {
  const { sites, isImplicit } = useSitesOn(listener.name)
  return isImplicit && <FromSites sites={sites} />
}

export function Listeners() {
  const { t } = useTranslation()
  const format = useFormat()
  const { edit } = useEditing()
  const [, navigate] = useLocation()
  const [creating, setCreating] = useState(false)
  const live = new Map(
    (useOverviewPart((overview) => overview.listeners) ?? []).map((listener) => [listener.name, listener]),
  )
  const create = (
    <AddButton onClick={() => setCreating(true)} testId="new-listener">
      {t('listener.create')}
    </AddButton>
  )
  return (
    <WithDocument title={t('nav.listeners')}>
      {(document) => {
        const columns: Column<Listener>[] = [
          {
            title: t('word.listener'),
            cell: (listener) => (
              <span className="h-inline">
                <PageLink href={`/listeners/${listener.name}`} fw={600}>
                  {listener.name}
                </PageLink>
                <DraftMark path={`listeners/${listener.name}`} />
                <ManagedMark managedBy={listener.managedBy} />
                <ManagerMark path={`listeners/${listener.name}`} />
                <SitesMark listener={listener} />
              </span>
            ),
          },
          {
            title: t('column.address'),
            cell: (listener) =>
              addressesOf(listener, document).map((address, at) => (
                <div key={placeNamesOf(listener)[at]}>
                  <span className="h-mono">
                    {place(address || '?', listener.port)}
                    {listener.portEnd === undefined ? '' : `-${listener.portEnd}`}
                  </span>
                  {at < vipNamesOf(listener).length && <span className="h-dim"> {vipNamesOf(listener)[at]}</span>}
                </div>
              )),
          },
          { title: t('column.protocol'), cell: (listener) => listener.protocol.toUpperCase() },
          {
            title: t('listener.target'),
            cell: (listener) => (
              <>
                <Target listener={listener} />
                {listener.routes.length > 0 && (
                  <span className="h-dim"> {t('listener.andRoutes', { count: listener.routes.length })}</span>
                )}
              </>
            ),
          },
          {
            title: t('column.state'),
            cell: (listener) => {
              const now = live.get(listener.name)
              if (now === undefined)
                return (
                  <Status kind="off">
                    {t(listener.enabled === false ? 'memberState.disabled' : 'state.notApplied')}
                  </Status>
                )
              return now.problems.length === 0 ? (
                <Status kind="ok">{t('listener.listening')}</Status>
              ) : (
                <Status kind="bad">{localizeAll(now.problems, now.problemsCoded).join(' · ')}</Status>
              )
            },
          },
          {
            title: t('column.connections'),
            numeric: true,
            cell: ({ name, protocol }) => (protocol === 'dns' ? '–' : format.count(live.get(name)?.connections ?? 0)),
          },
          {
            title: t('column.requests'),
            numeric: true,
            cell: ({ name, protocol }) =>
              protocol === 'dns' ? '–' : <Rate value={live.get(name)?.requestsPerSecond ?? 0} />,
          },
        ]
        return (
          <>
            <PageHead title={t('nav.listeners')} note={t('listener.note')}>
              {create}
            </PageHead>
            <ReadOnlyNote />
            <Panel flush>
              {document.listeners.length === 0 ? (
                <EmptyState
                  title={t('listener.none')}
                  next={document.pools.length === 0 ? t('listener.nonePoolFirst') : t('listener.noneNext')}
                >
                  {create}
                </EmptyState>
              ) : (
                <DataTable
                  caption={t('nav.listeners')}
                  columns={columns}
                  rows={document.listeners}
                  rowKey={byName}
                  searchText={(listener) =>
                    `${listener.name} ${placeNamesOf(listener).join(' ')} ${listener.port} ${listener.pool ?? ''} ${listener.description ?? ''}`
                  }
                  severity={({ name }) => severityOf(live.get(name))}
                  minWidth={800}
                  testId="listener-list"
                />
              )}
            </Panel>
            <AccessLists document={document} />
            <Slot name="filterResources" document={document} />
            <SharedFilterSettings document={document} />
            <Slot name="listeners" document={document} />
            <NameDialog
              opened={creating}
              title={t('listener.create')}
              note={t('listener.createNote')}
              initial={document.listeners.length === 0 ? 'web' : freeName('listener', document.listeners)}
              taken={document.listeners}
              close={() => setCreating(false)}
              done={(name) => {
                edit('', putListener(proposedListener(name, document)))
                portOrigins.set(name, 'proposed')
                navigate(`/listeners/${name}`)
              }}
            />
          </>
        )
      }}
    </WithDocument>
  )
}
