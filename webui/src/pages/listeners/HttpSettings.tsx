/** Editors of the HTTP settings of listeners and routes: body limit, response rewrites, error pages. */
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import type { Listener } from '../../../../node/api/contract/types.ts'
import { useEditing } from '../../draft/document.tsx'
import { ChoiceField, ListField, LongTextField, RemoveButton, SwitchField, TextField } from '../../draft/Fields.tsx'
import { Lines } from '../../draft/LinesField.tsx'
import { numberOf, replacementLines, replacementsOf } from '../../draft/model/lines.ts'
import { withOptional } from '../../draft/model/operations.ts'
import { withDefaults } from '../../draft/model/metadata.ts'
import { FieldGrid } from '../../display/Panel.tsx'
import { PanelButton } from '../../display/Allowed.tsx'
import { ReplyHeadersField } from '../../draft/ReplyHeadersField.tsx'

type Rewrite = NonNullable<Listener['rewriteResponse']>
type ErrorPage = NonNullable<Listener['errorPages']>[number]

/** Each flag's field for a named cookie, and for all others. */
const cookieFlags = [
  ['secure', 'cookieSecure'],
  ['httpOnly', 'cookieHttpOnly'],
  ['sameSite', 'cookieSameSite'],
] as const
type Flag = (typeof cookieFlags)[number][1]

interface Editor<T> {
  readonly pointer: string
  /** Undefined: the field is left out. */
  readonly value: T | undefined
  readonly onChange: (value: T | undefined) => void
}

const noRewrite: Rewrite = withDefaults('/listeners/[]/rewriteResponse')
export const newErrorPage: ErrorPage = withDefaults('/listeners/[]/errorPages/[]', {
  statuses: [502, 503, 504],
  body: '',
})

export function BodyLimitField({ pointer, value, onChange, hint }: Editor<number> & { readonly hint: string }) {
  const { t } = useTranslation()
  return (
    <TextField
      mono
      pointer={pointer}
      label={t('http.bodyLimit')}
      hint={hint}
      value={String(value ?? '')}
      onChange={(text) => onChange(numberOf(text))}
      testId="body-limit"
    />
  )
}

export function ResponseRewriteFields({ pointer, value, onChange }: Editor<Rewrite>) {
  const rewrite: Rewrite = { ...noRewrite, ...value }
  const put = <K extends keyof Rewrite>(field: K, next: Rewrite[K] | undefined) => {
    const changed = withOptional(rewrite, field, next)
    onChange(Object.values(changed).every((one) => Array.isArray(one) && one.length === 0) ? undefined : changed)
  }
  return (
    <>
      <FieldGrid columns={3}>
        {(['location', 'cookieDomain', 'cookiePath'] as const).map((field) => (
          <Lines
            key={field}
            pointer={`${pointer}/${field}`}
            textKey={`http.${field}`}
            values={rewrite[field]}
            write={replacementLines}
            read={replacementsOf}
            onChange={(next) => put(field, next)}
          />
        ))}
        {cookieFlags.map(([, field]) => (
          <FlagField
            key={field}
            flag={field}
            pointer={`${pointer}/${field}`}
            value={rewrite[field]}
            onChange={(next) => put(field, next)}
          />
        ))}
      </FieldGrid>
      <NamedCookieFields
        pointer={`${pointer}/cookieFlags`}
        value={rewrite.cookieFlags}
        onChange={(next) => put('cookieFlags', next)}
      />
    </>
  )
}

function FlagField({ flag, pointer, value, onChange }: Editor<Rewrite[Flag]> & { readonly flag: Flag }) {
  const { t } = useTranslation()
  const isSameSite = flag === 'cookieSameSite'
  const choices = isSameSite
    ? ['Strict', 'Lax', 'None'].map((label) => ({ value: label.toLowerCase(), label }))
    : [
        { value: 'true', label: t('http.add') },
        { value: 'false', label: t('http.remove') },
      ]
  return (
    <ChoiceField
      pointer={pointer}
      label={t(`http.${flag}`)}
      value={String(value ?? '')}
      choices={[{ value: '', label: t('http.unchanged') }, ...choices]}
      onChange={(next) => onChange(next === '' ? undefined : isSameSite ? (next as Rewrite[Flag]) : next === 'true')}
    />
  )
}

function NamedCookieFields({ pointer, value: cookies = [], onChange }: Editor<Rewrite['cookieFlags']>) {
  const { t } = useTranslation()
  const { mayEdit } = useEditing()
  return (
    <>
      {cookies.map((cookie, at) => (
        <Group key={at} align="flex-end" gap="sm" mt="sm">
          <TextField
            mono
            pointer={`${pointer}/${at}/name`}
            label={t('http.flaggedCookie')}
            value={cookie.name}
            onChange={(name) => onChange(cookies.with(at, { ...cookie, name }))}
          />
          {cookieFlags.map(([field, flag]) => (
            <FlagField
              key={field}
              flag={flag}
              pointer={`${pointer}/${at}/${field}`}
              value={cookie[field]}
              onChange={(next) => onChange(cookies.with(at, withOptional(cookie, field, next)))}
            />
          ))}
          <RemoveButton
            label={t('http.removeFlaggedCookie', { n: at + 1 })}
            onClick={() => onChange(cookies.length === 1 ? undefined : cookies.toSpliced(at, 1))}
          />
        </Group>
      ))}
      {mayEdit && (
        <Group mt="sm">
          <PanelButton
            leftSection={<IconPlus size={14} aria-hidden />}
            onClick={() => onChange([...cookies, { name: '' }])}
          >
            {t('http.addFlaggedCookie')}
          </PanelButton>
        </Group>
      )}
    </>
  )
}

export function ErrorPageFields({ pointer, value: pages = [], onChange }: Editor<ErrorPage[]>) {
  const { t } = useTranslation()
  const { mayEdit } = useEditing()
  const change = (at: number, fields: Partial<ErrorPage>) =>
    onChange(pages.map((page, index) => (index === at ? { ...page, ...fields } : page)))
  return (
    <>
      {pages.map((page, at) => (
        <div key={at} style={{ marginBottom: 12 }}>
          <Group align="flex-end" gap="sm">
            <ListField
              pointer={`${pointer}/${at}/statuses`}
              label={t('http.statuses')}
              placeholder="503"
              values={page.statuses.map(String)}
              onChange={(values) => change(at, { statuses: values.map((text) => numberOf(text) ?? 0) })}
            />
            <TextField
              mono
              pointer={`${pointer}/${at}/contentType`}
              label={t('route.contentType')}
              value={page.contentType}
              onChange={(contentType) => change(at, { contentType })}
            />
            <RemoveButton
              label={t('http.removePage', { n: at + 1 })}
              onClick={() => onChange(pages.length === 1 ? undefined : pages.toSpliced(at, 1))}
            />
          </Group>
          <LongTextField
            mono
            apart
            rows={4}
            pointer={`${pointer}/${at}/body`}
            textKey="http.page"
            value={page.body}
            onChange={(body) => change(at, { body })}
          />
          <SwitchField
            pointer={`${pointer}/${at}/variables`}
            textKey="http.pageVariables"
            value={page.variables === true}
            onChange={(variables) => change(at, { variables })}
          />
          <ReplyHeadersField
            pointer={`${pointer}/${at}/headers`}
            value={page.headers}
            onChange={(headers) => onChange(pages.with(at, withOptional(page, 'headers', headers)))}
          />
        </div>
      ))}
      {mayEdit && (
        <PanelButton
          leftSection={<IconPlus size={14} aria-hidden />}
          onClick={() => onChange([...pages, pages.length === 0 ? newErrorPage : { ...newErrorPage, statuses: [] }])}
          data-testid="add-error-page"
        >
          {t('http.addPage')}
        </PanelButton>
      )}
    </>
  )
}
