/** Fields that name a pool, an authentication provider, a CA or an uploaded file. */
import type { ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { useQuery } from '@tanstack/react-query'
import type { FilesView } from '../../../../../node/api/contract/types.ts'
import { call } from '../../../api/client.ts'
import { useCertificates } from '../../../api/queries.ts'
import { useEditing } from '../../../draft/document.tsx'
import { ChoiceField, type Bound } from '../../../draft/Fields.tsx'
import { providersOf } from '../../../draft/model/filters.ts'
import { metadataAt } from '../../../draft/model/metadata.ts'

type Props = Bound & { readonly value: string | undefined; readonly onChange: (value: string | undefined) => void }

/** `none`: the label of the empty choice. A name that does not exist stays visible, beside its problem. */
function NameChoice({ names, none, ...props }: Props & { readonly names: readonly string[]; readonly none: string }) {
  const value = props.value ?? ''
  const empty = metadataAt(props.pointer)?.optional === true ? [''] : []
  return (
    <ChoiceField
      {...props}
      value={value}
      choices={[...new Set([...empty, ...names, value])].map((name) => ({ value: name, label: name || none }))}
      onChange={(name) => props.onChange(name || undefined)}
    />
  )
}

function PoolField(props: Props) {
  const { t } = useTranslation('filterForms')
  const pools = useEditing().document?.pools ?? []
  return <NameChoice {...props} names={pools.map(({ name }) => name)} none={t('none.chosen')} />
}

function ProviderField(props: Props) {
  const { t } = useTranslation('filterForms')
  const { document } = useEditing()
  const providers = document === undefined ? [] : providersOf(document)
  return <NameChoice {...props} names={providers.map(({ name }) => name)} none={t('none.chosen')} />
}

function AuthorityField(props: Props) {
  const { t } = useTranslation('filterForms')
  const authorities = (useCertificates().data ?? []).filter(({ kind }) => kind === 'authority')
  return <NameChoice {...props} names={authorities.map(({ name }) => name)} none={t('none.authority')} />
}

function FileField({ content, ...props }: Props & { readonly content: 'country' | 'asn' | 'waf-rules' }) {
  const { t } = useTranslation('filterForms')
  const { data } = useQuery({
    queryKey: ['edge', '/files'],
    queryFn: ({ signal }) => call<FilesView>('GET', '/files', { signal }),
  })
  const names = (data?.files ?? []).filter(({ contents }) => contents.includes(content)).map(({ name }) => name)
  return <NameChoice {...props} names={names} none={t(content === 'waf-rules' ? 'none.ruleSet' : 'none.chosen')} />
}

/** By the name of the field. */
export const referenceFields: Readonly<Record<string, (props: Props) => ReactNode>> = {
  pool: PoolField,
  provider: ProviderField,
  authority: AuthorityField,
  country: (props) => <FileField {...props} content="country" />,
  asn: (props) => <FileField {...props} content="asn" />,
  ruleSet: (props) => <FileField {...props} content="waf-rules" />,
}
