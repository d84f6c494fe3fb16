/** The settings of a site: a row for each that is on, and the others behind "Add". */
import { Fragment, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, Menu } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import { RowAction, RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { Panel } from '../../../../../webui/src/display/Panel.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'

export interface Setting {
  /** Also its test id. */
  readonly id: string
  readonly title: string
  /** What it is set to. Without it, the setting is offered under "Add". */
  readonly summary?: ReactNode
  readonly open?: (() => void) | undefined
  readonly turnOff?: (() => void) | undefined
  /** In place of "Turn off". */
  readonly offLabel?: string
}

interface Props {
  readonly jobs: readonly Setting[]
  readonly filters: readonly Setting[]
  readonly mark?: ReactNode
}

export function SettingsPanel({ jobs, filters, mark }: Props) {
  const { t } = useTranslation('sites', { keyPrefix: 'jobs' })
  const { mayEdit } = useEditing()
  const rows = [...jobs, ...filters].filter(({ summary }) => summary !== undefined)
  const groups = [
    { label: t('daily'), offered: jobs.filter(({ summary }) => summary === undefined) },
    { label: t('filters'), offered: filters.filter(({ summary }) => summary === undefined) },
  ].filter(({ offered }) => offered.length > 0)
  const menu = mayEdit && groups.length > 0 && (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button size="compact-sm" leftSection={<IconPlus size={14} aria-hidden />} data-testid="site-add">
          {t('add')}
        </Button>
      </Menu.Target>
      <Menu.Dropdown className="h-site-menu">
        {groups.map(({ label, offered }) => (
          <Fragment key={label}>
            <Menu.Label>{label}</Menu.Label>
            {offered.map(({ id, title, open }) => (
              <Menu.Item key={id} onClick={() => open?.()} data-testid={`add-${id}`}>
                {title}
              </Menu.Item>
            ))}
          </Fragment>
        ))}
      </Menu.Dropdown>
    </Menu>
  )
  const actions = (
    <>
      {mark}
      {menu}
    </>
  )
  return (
    <Panel title={t('title')} note={t('note')} actions={actions} flush testId="site-settings">
      {rows.length === 0 && <Hint className="h-site-filter">{t('none')}</Hint>}
      {rows.map(({ id, title, summary, open, turnOff, offLabel = t('turnOff') }) => (
        <div key={id} className="h-site-filter" data-testid={id}>
          <Row name={title} summary={summary}>
            {open && (
              <RowButton aria-label={`${title}: ${t('change')}`} onClick={open} data-testid={`change-${id}`}>
                {t('change')}
              </RowButton>
            )}
            {turnOff && (
              <RowAction label={`${title}: ${offLabel}`} onClick={turnOff} testId={`off-${id}`}>
                {offLabel}
              </RowAction>
            )}
          </Row>
        </div>
      ))}
    </Panel>
  )
}

function Row(props: { readonly name: ReactNode; readonly summary: ReactNode; readonly children: ReactNode }) {
  return (
    <div className="h-site-path">
      <strong>{props.name}</strong>
      <div className="h-site-summary">{props.summary}</div>
      <Group gap="xs" justify="flex-end" wrap="nowrap">
        {props.children}
      </Group>
    </div>
  )
}
