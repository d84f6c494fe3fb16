/** The controls that the groups of the publishing form share. */
import { useTranslation } from 'react-i18next'
import { Select } from '@mantine/core'
import { useCertificates } from '../../../../webui/src/api/queries.ts'
import { useLongChoices } from '../../../../webui/src/display/long-choices.ts'
import { LiteralInput } from '../../../../webui/src/display/Form.tsx'
import { UploadCertificate } from '../../../../webui/src/pages/certificates/UploadCertificate.tsx'
import type { FieldsProps } from './publish-form.ts'

interface Props<Name> {
  readonly form: FieldsProps
  readonly name: Name
  /** Its field in the request, if that is not `/NAME`. */
  readonly pointer?: string
}

type TextName = 'hosts' | 'servers' | 'email' | 'directory' | 'httpsPort' | 'httpPort' | 'healthPath' | 'serverName'
type AuthorityName = 'authority' | 'serverAuthority' | 'monitorAuthority'
type ChoiceName = AuthorityName | 'place' | 'certificate' | 'account' | 'dnsProvider'

function useField({ form, name, pointer = `/${name}` }: Props<TextName | ChoiceName>) {
  const { t } = useTranslation('sites')
  return {
    label: t(`publish.${name}`),
    description: t(`publish.${name}Hint`),
    value: form.values[name] ?? '',
    error: form.errorAt(pointer),
    'data-testid': `publish-${name}`,
  }
}

export function TextControl(props: Props<TextName> & { readonly placeholder?: string }) {
  return (
    <LiteralInput
      {...useField(props)}
      placeholder={props.placeholder}
      onChange={(value) => props.form.set({ [props.name]: value })}
      autoFocus={props.name === 'hosts' || (props.name === 'directory' && props.form.values.directory === '')}
      autoCapitalize="none"
    />
  )
}

export function ChoiceControl(
  props: Props<ChoiceName> & {
    readonly choices: readonly (string | { readonly value: string; readonly label: string })[]
  },
) {
  const longChoices = useLongChoices()
  return (
    <Select
      {...useField(props)}
      {...longChoices(props.choices.length)}
      data={props.choices}
      onChange={(value) => props.form.set({ [props.name]: value ?? '' })}
    />
  )
}

/** Chooses among the system’s CAs and those of the certificate store. */
export function AuthorityControl(props: Props<AuthorityName>) {
  const { t } = useTranslation('sites')
  const { data = [] } = useCertificates()
  const names = data.filter(({ kind }) => kind === 'authority').map(({ name }) => name)
  return (
    <div>
      <ChoiceControl {...props} choices={[{ value: '', label: t('publish.publicCas') }, ...names]} />
      <UploadCertificate kind="authority" onStored={(name) => props.form.set({ [props.name]: name })} />
    </div>
  )
}
