/** The setup step for the servers. The node probes each one as soon as it is entered, and retries until it responds. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Text } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { IconPlus, IconTrash } from '@tabler/icons-react'
import type { Member, Pool } from '../../../node/api/contract/types.ts'
import { missingCredential } from '../../../node/config/templates/build.ts'
import type { Template } from '../../../node/config/templates/catalog.ts'
import { useFailureText } from '../display/Panel.tsx'
import { Status } from '../display/Status.tsx'
import { isName } from '../draft/model/checks.ts'
import { readPlaces } from '../draft/model/typed-servers.ts'
import { useEditing } from '../draft/document.tsx'
import { place } from '../display/format.ts'
import { useTriedMember } from '../pages/pools/MemberTry.tsx'
import { adviceForServer } from './advice.ts'
import { HttpsOffer } from './HttpsOffer.tsx'
import { addServers, poolOf, removeServer, renameService, templateOf } from './service.ts'
import { StepPanel, type StepProps } from './StepPanel.tsx'
import { CheckPath, CredentialFields, TemplateChoice } from './TemplateFields.tsx'
import { localize } from '../words/localize.ts'
import { IconButton } from '../display/IconButton.tsx'
import { LiteralInput } from '../display/Form.tsx'

export function ServersStep(props: StepProps) {
  const { document, plan, go } = props
  const { t } = useTranslation('setup')
  const { edit } = useEditing()
  const { t: common } = useTranslation()
  const pool = poolOf(document, plan)
  const members = pool?.members ?? []
  const template = templateOf(plan)
  const [name, setName] = useState(plan.name)
  const [isPathValid, setPathValid] = useState(true)
  const [text, setText] = useState('')
  const [wrong, setWrong] = useState('')
  const isTaken = name !== plan.name && [...document.pools, ...document.listeners].some((one) => one.name === name)
  const nameFault = !isName(name) ? common('check.name') : isTaken ? t('servers.taken') : undefined

  const add = () => {
    const read = readPlaces(text, members.at(-1)?.port ?? template.port)
    if ('wrong' in read) return setWrong(t(read.isLabel ? 'servers.label' : 'servers.wrong', { text: read.wrong }))
    edit('', addServers(plan, read.places))
    setText('')
  }
  const rename = (next: string) => {
    setName(next)
    if (
      !isName(next) ||
      [...document.pools, ...document.listeners].some((one) => one.name === next && one.name !== plan.name)
    )
      return
    edit('setup/name', renameService(plan.name, next))
    go({ name: next })
  }
  const missing = missingCredential(template, pool?.healthCheck ?? {})
  const credentialFault = missing && t('template.missing', { field: t(`template.${missing}`) })
  const blocked =
    members.length === 0
      ? t('servers.none')
      : (nameFault ?? credentialFault ?? (!isPathValid ? t('servers.pathWrong') : ''))
  return (
    <StepPanel
      title={t('servers.title')}
      back={() => go({ step: 'address' })}
      next={() => (text.trim() === '' ? go({ step: 'port' }) : add())}
      {...(text.trim() === '' ? { blocked } : {})}
    >
      <TemplateChoice
        {...props}
        go={(change) => {
          setName(change.name ?? name)
          setPathValid(true)
          go(change)
        }}
      />
      <HttpsOffer {...props} />
      <LiteralInput
        className="h-setup-field"
        label={t('servers.name')}
        description={t('servers.nameHint')}
        error={nameFault}
        value={name}
        onChange={rename}
        data-testid="setup-name"
      />
      <CredentialFields {...props} />
      <div className="h-setup-row">
        <LiteralInput
          mono
          label={t('servers.field')}
          description={t('servers.fieldHint', { port: template.port })}
          error={wrong !== '' && wrong}
          value={text}
          onChange={(value) => {
            setText(value)
            setWrong('')
          }}
          onKeyDown={(event) => {
            if (event.key !== 'Enter') return
            event.preventDefault()
            add()
          }}
          data-first
          data-testid="setup-server"
        />
        <Button
          variant="default"
          leftSection={<IconPlus size={14} aria-hidden />}
          onClick={add}
          disabled={text.trim() === ''}
          data-testid="setup-add-server"
        >
          {t('servers.add')}
        </Button>
      </div>
      {pool !== undefined && members.length > 0 && (
        <table className="h-plain" data-testid="setup-servers">
          <thead>
            <tr>
              <th scope="col">{t('servers.server')}</th>
              <th scope="col">{t('servers.probe')}</th>
              <th>
                <span className="h-hidden">{common('column.actions')}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {members.map((member) => (
              <Server
                key={member.name}
                pool={pool}
                member={member}
                template={template}
                remove={() => edit('', removeServer(plan, member.name))}
              />
            ))}
          </tbody>
        </table>
      )}
      <CheckPath key={plan.template} {...props} onValid={setPathValid} />
    </StepPanel>
  )
}

function Server({
  pool,
  member,
  template,
  remove,
}: {
  readonly pool: Pool
  readonly member: Member
  readonly template: Template
  readonly remove: () => void
}) {
  const { t } = useTranslation('setup')
  const failureText = useFailureText()
  // A half-typed path or password is not sent to the server.
  const [healthCheck] = useDebouncedValue(pool.healthCheck, 400)
  const missing = missingCredential(template, healthCheck)
  const tried = useTriedMember({ ...pool, healthCheck }, member, missing === undefined)
  const where = place(member.address, member.port)
  const { data } = tried
  const advice = adviceForServer(data?.detailCoded, template.primaryOnly)
  return (
    <tr data-row={where} data-ok={data?.ok}>
      <th scope="row" className="h-mono">
        {where}
      </th>
      <td role="status">
        {missing !== undefined ? (
          <Status kind="info">{t('template.missing', { field: t(`template.${missing}`) })}</Status>
        ) : data === undefined ? (
          tried.error === null ? (
            <Status kind="busy">{t('servers.trying')}</Status>
          ) : (
            <Status kind="warn">{failureText(tried.error)}</Status>
          )
        ) : (
          <Status kind={data.ok ? 'ok' : advice === 'replica' ? 'info' : 'bad'}>
            {localize(data.detail, data.detailCoded)}{' '}
            <span className="h-dim">{t('servers.from', { node: data.node })}</span>
          </Status>
        )}
        {data?.ok === false && (
          <Text fz="xs" maw={520}>
            {t(`servers.advice.${advice}`)}
          </Text>
        )}
      </td>
      <td>
        <IconButton icon={IconTrash} label={t('servers.remove', { place: where })} onClick={remove} />
      </td>
    </tr>
  )
}
