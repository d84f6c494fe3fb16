/** A pool's load balancing: the algorithm and its options, and the members' limits, order and backups. */
import { useTranslation } from 'react-i18next'
import type { Member, Pool } from '../../../../node/api/contract/types.ts'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { useEditing } from '../../draft/document.tsx'
import { bindFields } from '../../draft/bind.ts'
import { ChoiceField, TextField } from '../../draft/Fields.tsx'
import { FoldingPanel } from '../../draft/Fold.tsx'
import { editPool, withOptional } from '../../draft/model/operations.ts'
import { withDefaults } from '../../draft/model/metadata.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'

type Hash = NonNullable<Pool['hash']>

const balances = [
  'round-robin',
  'least-connections',
  'random-two-choices',
  'least-response-time',
  'adaptive',
  'hash',
  'first-available',
  'single-active',
] as const
const notWithSingleActive = [
  'hash',
  'dynamicWeights',
  'slowStart',
  'minimumMembers',
  'persistence',
  'passiveHealth',
  'panicThreshold',
  'serveWhenSlow',
] as const
const defaultHash: Hash = withDefaults('/pools/[]/hash')

export function BalanceFields({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const put = (field: string, change: (pool: Pool) => Pool) => edit(`${pointer}/${field}`, editPool(pool.name, change))
  const hash = pool.hash ?? defaultHash
  const putHash = (field: keyof Hash, next: Hash) => put(`hash/${field}`, (before) => ({ ...before, hash: next }))
  const chooseBalance = (balance: Pool['balance']) =>
    put('balance', (before) => {
      // Remove the options that the new algorithm does not use, because the node would reject them.
      if (balance === 'single-active')
        return notWithSingleActive.reduce<Pool>((rest, field) => withOptional(rest, field, undefined), {
          ...before,
          balance,
        })
      const hashed = balance === 'hash' ? before : withOptional(before, 'hash', undefined)
      const kept =
        balance === 'hash' || balance === 'first-available' ? withOptional(hashed, 'dynamicWeights', undefined) : hashed
      return { ...(balance === 'first-available' ? withOptional(kept, 'slowStart', undefined) : kept), balance }
    })
  const chooseInput = (on: Hash['on']) => {
    const named = on === 'header' || on === 'cookie'
    const next = withOptional({ ...hash, on }, 'value', on === 'value' ? (hash.value ?? '$host$path') : undefined)
    putHash('on', withOptional(next, 'name', named ? (hash.name ?? '') : undefined))
  }
  const bindPool = bindFields(pointer, pool, (key, value) => put(key, (before) => withOptional(before, key, value)))
  const bind = bindFields(`${pointer}/hash`, hash, (key, value) => putHash(key, { ...hash, [key]: value }))
  return (
    <>
      <ChoiceField
        pointer={`${pointer}/balance`}
        label={t('pool.balance')}
        hint={t(`balance.${pool.balance}Hint`)}
        value={pool.balance}
        choices={balances.map((value) => ({ value, label: t(`balance.${value}`) }))}
        onChange={(value) => chooseBalance(value as Pool['balance'])}
      />
      {pool.balance === 'hash' ? (
        <>
          <SchemaField
            {...bind.field('on')}
            label={t('balance.on')}
            hint={t(`hashOn.${hash.on}Hint`)}
            labelOf={(value) => t(`hashOn.${value}`)}
            onChange={chooseInput}
          />
          {(hash.on === 'header' || hash.on === 'cookie') && (
            <TextField
              mono
              {...bind.trimmed('name')}
              label={t(hash.on === 'header' ? 'balance.headerName' : 'balance.cookieName')}
              hint={t('balance.nameHint')}
            />
          )}
          {hash.on === 'value' && <TextField mono {...bind.optional('value')} textKey="limit.template" />}
          <SchemaField {...bind.field('balanceFactor')} textKey="balance.factor" />
          <SchemaField
            {...bind.field('memberKey')}
            textKey="hashMember.key"
            labelOf={(value) => t(`hashMember.${value}`)}
            onChange={(value) => putHash('memberKey', withOptional(hash, 'memberKey', value))}
          />
        </>
      ) : pool.balance === 'first-available' || pool.balance === 'single-active' ? null : (
        <SchemaField {...bindPool.field('dynamicWeights')} textKey="balance.dynamic" />
      )}
      {pool.balance !== 'single-active' && (
        <SchemaField {...bindPool.field('minimumMembers')} textKey="balance.minimum" />
      )}
    </>
  )
}

/** Limits, priority groups and backups. */
export function MemberShares({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  if (pool.members.length === 0) return null
  const put = <K extends keyof Member>(at: number, field: K, value: Member[K] | undefined) =>
    edit(
      `${pointer}/members/${at}/${field}`,
      editPool(pool.name, (before) => ({
        ...before,
        members: before.members.map((member, index) => (index === at ? withOptional(member, field, value) : member)),
      })),
    )
  const indexed = pool.members.map((member, at) => ({ member, at }))
  type Row = (typeof indexed)[number]
  const cell =
    (field: 'maxConnections' | 'priority' | 'backup', label: 'limitOf' | 'priorityOf' | 'backupOf') =>
    ({ member, at }: Row) => (
      <SchemaField
        inTable
        {...bindFields(`${pointer}/members/${at}`, member, (key, value) => put(at, key, value)).field(field)}
        label={t(`member.${label}`, { name: member.name })}
      />
    )
  const columns: Column<Row>[] = [
    { title: t('column.name'), cell: ({ member }) => member.name },
    { title: t('member.limit'), width: '25%', cell: cell('maxConnections', 'limitOf') },
    { title: t('member.priority'), width: '20%', cell: cell('priority', 'priorityOf') },
    { title: t('member.backup'), width: '12%', cell: cell('backup', 'backupOf') },
    {
      title: t('general.description'),
      width: '25%',
      cell: ({ member, at }) => (
        <SchemaField
          inTable
          pointer={`${pointer}/members/${at}/description`}
          label={t('general.descriptionOf', { name: member.name })}
          value={member.description}
          onChange={(text) => put(at, 'description', text)}
        />
      ),
    },
  ]
  const membersWith = (field: 'maxConnections' | 'priority' | 'backup' | 'description', label: string) => {
    const entries = pool.members.flatMap(({ name, [field]: value }) =>
      value === undefined || value === false ? [] : typeof value === 'number' ? `${name} (${value})` : name,
    )
    return entries.length > 0 && `${label}: ${entries.slice(0, 3).join(', ')}${entries.length > 3 ? ', …' : ''}`
  }
  return (
    <FoldingPanel
      title={t('member.shares')}
      note={t('member.sharesNote')}
      flush
      testId="member-shares"
      pointers={pool.members.flatMap((_, at) =>
        ['maxConnections', 'priority', 'backup', 'description'].map((field) => `${pointer}/members/${at}/${field}`),
      )}
      holds={[
        membersWith('maxConnections', t('member.limit')),
        membersWith('priority', t('member.priority')),
        membersWith('backup', t('member.backup')),
        membersWith('description', t('general.description')),
      ]}
    >
      <DataTable
        caption={t('member.shares')}
        columns={columns}
        rows={indexed}
        rowKey={({ at }) => String(at)}
        minWidth={560}
        testId="member-shares-editor"
      />
    </FoldingPanel>
  )
}
