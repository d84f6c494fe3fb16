/** Adds a monitor to the draft, and opens its settings. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { useLocation } from 'wouter'
import { AddButton } from '../../../../webui/src/display/Allowed.tsx'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { blankAt } from '../../../../webui/src/draft/model/filters.ts'
import { freeName } from '../../../../webui/src/draft/model/operations.ts'
import { NameDialog } from '../../../../webui/src/draft/NameDialog.tsx'
import type { AnyDocument, ConfigurationDocument, Listener } from '../../../api/contract/types.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'

export type Monitor = NonNullable<ConfigurationDocument['monitors']>[number]

/** A name that only `sites` has is served by a wildcard route, or else by a default pool or a route without hosts. */
function listenersOf({ listeners, sites = [] }: AnyDocument, host: string): Listener[] {
  const having =
    (test: (name: string) => boolean) =>
    ({ hosts }: { readonly hosts: readonly string[] }) =>
      hosts.some((name) => test(name.toLowerCase()))
  const lists = having((name) => name === host)
  const covers = having((name) => routeHostCovers(name, host))
  const own = sites.filter(lists)
  const ofSite = listeners.filter(({ name }) => own.some((site) => site.listeners?.includes(name) ?? true))
  const choices = [
    listeners.filter(({ routes }) => routes.some(lists)),
    ofSite.filter(({ routes }) => routes.some(covers)),
    ofSite.filter(({ pool, routes }) => pool !== undefined || routes.some(({ hosts }) => hosts.length === 0)),
  ]
  return choices.find(({ length }) => length > 0) ?? []
}

/** A listener that serves `host`, preferably by HTTPS, and its URL. Without `host`, any HTTP listener. */
function suggestion(document: AnyDocument, host: string | undefined): object {
  const { listeners } = document
  const serving = host === undefined ? listeners : listenersOf(document, host)
  const listener = serving.find((one) => one.protocol === 'https') ?? serving.find((one) => one.protocol === 'http')
  if (listener === undefined) return {}
  const { name, protocol, port, routes } = listener
  const [address = ''] = addressesOf(listener, document)
  const target = (host ?? routes[0]?.hosts[0] ?? address).replace('*', 'www')
  const suffix = port === (protocol === 'https' ? 443 : 80) ? '' : `:${port}`
  return { listener: name, url: `${protocol}://${target.includes(':') ? `[${target}]` : target}${suffix}/` }
}

export function AddMonitor({ host }: { readonly host?: string }) {
  const { t } = useTranslation('monitors')
  const { document, edit } = useEditing()
  const [, navigate] = useLocation()
  const [isAdding, setAdding] = useState(false)
  const monitors = document?.monitors ?? []
  const add = (name: string): void => {
    const blank = { ...blankAt('/monitors/[]'), name, steps: [blankAt('/monitors/[]/steps/[]')] } as unknown as Monitor
    edit('', (old) => ({ ...old, monitors: [...monitors, { ...blank, ...suggestion(old, host) }] }))
    setAdding(false)
    navigate(`/monitors?name=${name}`)
  }
  return (
    <>
      <AddButton {...(host !== undefined && { compact: true })} onClick={() => setAdding(true)} testId="add-monitor">
        {t('add')}
      </AddButton>
      <NameDialog
        opened={isAdding}
        title={t('add')}
        action={t('add')}
        initial={freeName('monitor', monitors)}
        taken={monitors}
        done={add}
        close={() => setAdding(false)}
      />
    </>
  )
}
