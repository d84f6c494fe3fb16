/** The draft's sites, the name of this one, and their shared secret. */
import { useTranslation } from 'react-i18next'
import { SimpleGrid } from '@mantine/core'
import { ChoiceField, ListField, NumberField, TextField } from '../../draft/Fields.tsx'
import { addSite, putSite, removeSite, type Gslb, type Site } from '../../draft/model/gslb.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { bindEdited, ListEditor, propertyOf, type Edited, type FieldColumn } from './ListEditor.tsx'

export function SiteEditor(props: Edited<Gslb>) {
  const { t } = useTranslation(['console', 'gslb'])
  const { value: gslb, onChange } = props
  const columns: FieldColumn<Site>[] = [
    {
      title: t('column.name'),
      width: '18%',
      cell: ({ bind, cell }) => <TextField {...cell} {...bind.trimmed('name')} />,
    },
    {
      title: t('gslb:site.addresses'),
      cell: ({ bind, cell, value }) => (
        <ListField {...cell} {...bind.field('addresses')} values={value.addresses} placeholder="192.0.2.11" />
      ),
    },
    {
      title: t('gslb:site.port'),
      width: 120,
      cell: ({ bind, cell }) => <NumberField {...cell} {...bind.field('port')} />,
    },
    {
      title: t('gslb:site.maxConnections'),
      width: 200,
      cell: ({ bind, cell }) => <SchemaField {...cell} {...bind.field('maxConnections')} />,
    },
    {
      title: t('column.state'),
      width: 140,
      cell: ({ bind, cell }) => (
        <SchemaField {...cell} {...bind.field('state')} labelOf={(state) => t(`gslb:site.${state}`)} />
      ),
    },
  ]
  return (
    <ListEditor
      kind="site"
      title={t('gslb:site.title')}
      note={t('gslb:site.note')}
      list={propertyOf(props, 'sites')}
      columns={columns}
      add={() => onChange('', addSite(gslb))}
      put={(field, at, site) => onChange(field, putSite(gslb, at, site))}
      remove={(at) => onChange('', removeSite(gslb, at))}
    >
      {gslb.sites.length > 0 && <LocalSite {...props} />}
    </ListEditor>
  )
}

function LocalSite(props: Edited<Gslb>) {
  const { t } = useTranslation('gslb')
  const bind = bindEdited(props)
  const names = new Set(props.value.sites.map(({ name }) => name))
  // The encrypted value stays out of the input, where typing would append to it.
  const isStored = props.value.secret?.startsWith('sealed:') === true
  return (
    <SimpleGrid cols={{ base: 1, xs: 2, lg: 3 }} spacing="sm" p="sm">
      <ChoiceField
        {...bind.optional('site')}
        label={t('site.local')}
        hint={t('site.localHint')}
        choices={[...names].map((value) => ({ value, label: value }))}
      />
      <TextField
        secret
        {...bind.optional('secret')}
        {...(isStored && { value: '', placeholder: t('site.secretStored') })}
        label={t('site.secret')}
        hint={t('site.secretHint')}
      />
    </SimpleGrid>
  )
}
