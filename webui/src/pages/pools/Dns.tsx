/** Members by DNS name: the resolver settings, the state of a name, and the members that it expands to. */
import { useTranslation } from 'react-i18next'
import { SimpleGrid, Text } from '@mantine/core'
import type {
  ConfigurationDocument,
  DiscoveryView,
  ExpandedDocument,
  MemberView,
  PoolView,
} from '../../../../node/api/contract/types.ts'
import { Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { useEditing } from '../../draft/document.tsx'
import { ListField } from '../../draft/Fields.tsx'
import { bindFields } from '../../draft/bind.ts'
import { FoldingPanel } from '../../draft/Fold.tsx'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { MembersState } from '../../overview/health.tsx'
import { localize } from '../../words/localize.ts'
import { place } from '../../display/format.ts'
import { Members } from '../../overview/Members.tsx'
import { withDefaults } from '../../draft/model/metadata.ts'

type Dns = NonNullable<ConfigurationDocument['dns']>

const defaults: Dns = withDefaults('/dns')

/** `192.0.2.1`, `192.0.2.1:5353`, `2001:db8::1` or `[2001:db8::1]:5353`. */
function resolverOf(text: string): Dns['resolvers'][number] {
  const [, address = text, port = '53'] = /^([^:]+):(\d+)$/.exec(text) ?? /^\[(.+)\]:(\d+)$/.exec(text) ?? []
  return { address, port: Number(port) }
}

export function DnsSettings({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const dns = document.dns ?? defaults
  const set = <K extends keyof Dns>(field: K, value: Dns[K]) =>
    edit(`/dns/${field}`, (before) => ({ ...before, dns: { ...(before.dns ?? defaults), [field]: value } }))
  const bind = bindFields('/dns', dns, set)
  const resolvers = dns.resolvers.map(({ address, port }) => (port === 53 ? address : place(address, port)))
  return (
    <FoldingPanel title={t('dns.title')} testId="dns" pointers={['/dns']} holds={resolvers}>
      <SimpleGrid cols={{ base: 1, xs: 2, md: 3 }} spacing="sm" verticalSpacing="sm">
        <ListField
          pointer="/dns/resolvers"
          textKey="dns.resolvers"
          placeholder="10.0.0.2"
          values={resolvers}
          onChange={(values) => set('resolvers', values.map(resolverOf))}
        />
        <ListField {...bind.list('search')} textKey="dns.search" placeholder="example.com" />
        <SchemaField {...bind.field('family')} textKey="dns.family" labelOf={(value) => t(`dns.${value}`)} />
        {(['minTtl', 'maxTtl', 'queryTimeout', 'holdObsolete'] as const).map((field) => (
          <SchemaField key={field} {...bind.field(field)} textKey={`dns.${field}`} />
        ))}
      </SimpleGrid>
    </FoldingPanel>
  )
}

/** How many of a name's `members` are up, and why its lookup fails. */
export function NameState({
  source,
  members,
}: {
  readonly source: DiscoveryView
  readonly members: readonly MemberView[]
}) {
  const { t } = useTranslation()
  if (source.state === 'pending') return <Status kind="off">{t('dns.pending')}</Status>
  return (
    <>
      <MembersState members={members} />
      {source.state === 'failing' && (
        <Text fz="xs" className="h-status-bad">
          {t('dns.failing', { detail: localize(source.error, source.errorCoded) })}
        </Text>
      )}
    </>
  )
}

export function DiscoveredMembers({ pool }: { readonly pool: PoolView }) {
  const { t } = useTranslation()
  const members = pool.members.filter(({ name }) => name.includes('@'))
  if (members.length === 0) return null
  return (
    <Panel title={t('dns.discovered')} note={t('dns.discoveredNote')} flush testId="discovered">
      <Members pool={{ ...pool, members }} />
    </Panel>
  )
}
