/** A pool's session persistence: the type and its options. */
import { useTranslation } from 'react-i18next'
import type { Pool } from '../../../../node/api/contract/types.ts'
import { useEditing } from '../../draft/document.tsx'
import { bindFields } from '../../draft/bind.ts'
import { DurationField, TextField } from '../../draft/Fields.tsx'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { FoldingPanel, setting } from '../../draft/Fold.tsx'
import { editPool, setPoolField, withOptional } from '../../draft/model/operations.ts'
import { withDefaults } from '../../draft/model/metadata.ts'
import { PageLink } from '../../display/Text.tsx'

type Persistence = NonNullable<Pool['persistence']>
type Cookie = Persistence['cookie']

const fresh: Persistence = withDefaults('/pools/[]/persistence')

const usesTable = (type: Persistence['type']): boolean => !['none', 'cookie', 'prefix-cookie'].includes(type)
const usesAppCookie = (type: Persistence['type']): boolean => type === 'app-cookie' || type === 'prefix-cookie'

export function PoolPersistence({ pool, pointer: poolPointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const pointer = `${poolPointer}/persistence`
  const tokenPointer = `${poolPointer}/rdpRoutingToken`
  const now = pool.persistence ?? fresh
  const { type } = now
  const put = (field: string, next: Persistence) =>
    edit(
      `${pointer}/${field}`,
      editPool(pool.name, (before) => ({
        ...withOptional(before, 'persistence', next.type === 'none' ? undefined : next),
        ...(type === 'prefix-cookie' &&
          next.type !== type && {
            members: before.members.map((member) => withOptional(member, 'cookiePrefix', undefined)),
          }),
      })),
    )
  const set = <K extends keyof Persistence>(field: K, value: Persistence[K] | undefined) =>
    put(field, withOptional(now, field, value))
  const setCookie = <K extends keyof Cookie>(field: K, value: Cookie[K] | undefined) =>
    put(`cookie/${field}`, { ...now, cookie: withOptional(now.cookie, field, value) })
  const choose = (next: Persistence['type']) => {
    // Remove the options of other persistence types, because the node would reject them.
    const named = withOptional(
      withOptional(now, 'group', usesTable(next) ? now.group : undefined),
      'cookieName',
      usesAppCookie(next)
        ? (now.cookieName ?? '')
        : next === 'cookie'
          ? now.cookieName === ''
            ? undefined
            : now.cookieName
          : undefined,
    )
    const { ttl, maxEntries } = usesTable(next) ? now : fresh
    const { ipv6PrefixLength } = next === 'source' ? now : fresh
    const { cookie } = next === 'cookie' ? now : fresh
    put('type', {
      ...withOptional(named, 'header', next === 'header' ? (now.header ?? '') : undefined),
      type: next,
      ttl,
      maxEntries,
      ipv6PrefixLength,
      cookie,
    })
  }
  const entries = usesTable(type)
  const bindCookie = bindFields(`${pointer}/cookie`, now.cookie, setCookie)
  const bindNow = bindFields(pointer, now, set)
  return (
    <FoldingPanel
      title={t('persistence.title')}
      testId="persistence"
      pointers={[pointer, tokenPointer, ...pool.members.map((_, at) => `${poolPointer}/members/${at}/cookiePrefix`)]}
      optional
      holds={[
        type !== 'none' && t(`persistence.${type}`),
        now.cookieName || now.header || false,
        entries && setting(t('persistence.ttl'), now.ttl),
        pool.rdpRoutingToken === true && t('persistence.rdpToken'),
      ]}
      {...(entries
        ? {
            note: (
              <PageLink href={`/sessions?pool=${pool.name}`} underline="always">
                {t('persistence.entries')}
              </PageLink>
            ),
          }
        : {})}
      columns={2}
    >
      <SchemaField
        {...bindNow.field('type')}
        label={t('persistence.type')}
        hint={t(`persistence.${type}Hint`)}
        labelOf={(value) => t(`persistence.${value}`)}
        onChange={choose}
        testId="persistence-type"
      />
      {type === 'cookie' && (
        <TextField
          mono
          {...bindNow.optionalTrimmed('cookieName')}
          textKey="persistence.name"
          placeholder={t('persistence.automaticName')}
        />
      )}
      {usesAppCookie(type) && (
        <TextField
          mono
          {...bindNow.trimmed('cookieName')}
          label={t('persistence.name')}
          hint={t('persistence.appNameHint')}
          placeholder="JSESSIONID"
        />
      )}
      {type === 'prefix-cookie' && <CookiePrefixes pool={pool} pointer={poolPointer} />}
      {type === 'header' && (
        <TextField
          mono
          {...bindNow.trimmed('header')}
          label={t('persistence.header_name')}
          hint={t('persistence.headerNameHint')}
          placeholder="X-Session"
        />
      )}
      {type === 'source' && <SchemaField {...bindNow.field('ipv6PrefixLength')} textKey="persistence.prefix" />}
      {entries && (
        <>
          <DurationField {...bindNow.field('ttl')} textKey="persistence.ttl" />
          <SchemaField {...bindNow.field('maxEntries')} textKey="persistence.maxEntries" />
          <TextField mono {...bindNow.optionalTrimmed('group')} textKey="persistence.group" />
        </>
      )}
      {type === 'cookie' && (
        <>
          <TextField mono {...bindCookie.trimmed('path')} textKey="persistence.path" />
          <TextField mono {...bindCookie.optionalTrimmed('domain')} textKey="persistence.domain" />
          <SchemaField {...bindCookie.field('maxAge')} textKey="persistence.maxAge" />
          <SchemaField
            {...bindCookie.field('secure')}
            textKey="persistence.secure"
            labelOf={(value) => t(`cookieSecure.${value}`)}
          />
          <SchemaField
            {...bindCookie.field('sameSite')}
            textKey="persistence.sameSite"
            labelOf={(value) => t(`cookieSameSite.${value}`)}
          />
          <SchemaField {...bindCookie.field('httpOnly')} textKey="persistence.httpOnly" />
          <SchemaField {...bindCookie.field('toMember')} textKey="persistence.toMember" />
        </>
      )}
      <SchemaField
        pointer={tokenPointer}
        textKey="persistence.rdpToken"
        value={pool.rdpRoutingToken}
        onChange={(value) => edit(tokenPointer, setPoolField(pool.name, 'rdpRoutingToken', value))}
      />
    </FoldingPanel>
  )
}

function CookiePrefixes({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  return pool.members.map((member, at) => {
    const field = `${pointer}/members/${at}/cookiePrefix`
    const membersWith = (text: string) =>
      pool.members.with(at, withOptional(member, 'cookiePrefix', text.trim() || undefined))
    return (
      <TextField
        mono
        key={at}
        pointer={field}
        label={t('persistence.prefixOf', { name: member.name })}
        placeholder={member.name}
        value={member.cookiePrefix ?? ''}
        onChange={(text) => edit(field, setPoolField(pool.name, 'members', membersWith(text)))}
      />
    )
  })
}
