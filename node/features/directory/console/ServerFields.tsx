/** The fields that say how to reach LDAP or RADIUS servers. */
import { useTranslation } from 'react-i18next'
import { useCertificates } from '../../../../webui/src/api/queries.ts'
import { ChoiceField, DurationField, ListField, TextField } from '../../../../webui/src/draft/Fields.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import type { Edited } from '../../../../webui/src/features/feature.ts'
import { type Directory, useFieldTexts } from './model.ts'

type Ldap = NonNullable<Directory['ldap']>
type Radius = NonNullable<Directory['radius']>

const optionalTexts = ['bindDn', 'bindPassword', 'groupBaseDn', 'nameAttribute', 'userFilter'] as const

export function LdapFields({ value, onChange }: Omit<Edited<Ldap>, 'pointer'>) {
  const { t } = useTranslation('directory')
  const field = useFieldTexts('/directory/ldap')
  const set = <K extends keyof Ldap>(name: K, next: Ldap[K] | undefined) =>
    onChange(name, withOptional(value, name, next))
  const stored = (useCertificates().data ?? []).filter(({ kind }) => kind === 'authority').map(({ name }) => name)
  const authorities = [...new Set(['', ...stored, value.authority ?? ''])]
  return (
    <>
      <ListField
        {...field('servers')}
        placeholder="ldaps://ldap.example.com"
        values={value.servers}
        onChange={(servers) => set('servers', servers)}
      />
      <ChoiceField
        {...field('authority')}
        value={value.authority ?? ''}
        choices={authorities.map((name) => ({ value: name, label: name || t('publicCas') }))}
        onChange={(name) => set('authority', name || undefined)}
      />
      <TextField
        mono
        {...field('baseDn')}
        placeholder="dc=example,dc=com"
        value={value.baseDn}
        onChange={(dn) => set('baseDn', dn)}
      />
      {optionalTexts.map((name) => (
        <TextField
          key={name}
          mono
          secret={name === 'bindPassword'}
          {...field(name)}
          value={value[name] ?? ''}
          onChange={(text) => set(name, text || undefined)}
        />
      ))}
      <DurationField
        {...field('serverTimeout')}
        value={value.serverTimeout}
        onChange={(text) => set('serverTimeout', text)}
      />
    </>
  )
}

export function RadiusFields({ value, onChange }: Omit<Edited<Radius>, 'pointer'>) {
  const { t } = useTranslation('directory')
  const field = useFieldTexts('/directory/radius')
  const set = <K extends keyof Radius>(name: K, next: Radius[K]) => onChange(name, { ...value, [name]: next })
  return (
    <>
      <ListField
        {...field('servers')}
        hint={t('radiusServersHint')}
        placeholder="radius.example.com:1812"
        values={value.servers.map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`)}
        onChange={(servers) => set('servers', servers.map(parseServer))}
      />
      <TextField secret {...field('secret')} value={value.secret} onChange={(text) => set('secret', text)} />
      <TextField
        {...field('nasIdentifier')}
        value={value.nasIdentifier}
        onChange={(text) => set('nasIdentifier', text)}
      />
      <ChoiceField
        {...field('groupAttribute')}
        value={value.groupAttribute}
        choices={['Filter-Id', 'Class'].map((name) => ({ value: name, label: name }))}
        onChange={(name) => set('groupAttribute', name as Radius['groupAttribute'])}
      />
      <ListField
        {...field('newUsers')}
        placeholder=""
        values={value.newUsers ?? []}
        onChange={(names) =>
          onChange('newUsers', withOptional(value, 'newUsers', names.length > 0 ? [...names] : undefined))
        }
      />
      <DurationField
        {...field('serverTimeout')}
        value={value.serverTimeout}
        onChange={(text) => set('serverTimeout', text)}
      />
    </>
  )
}

function parseServer(text: string): Radius['servers'][number] {
  const [, bracketed, plain, port = '1812'] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? []
  return { host: bracketed ?? plain ?? text, port: Number(port) }
}
