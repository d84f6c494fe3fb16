/** What the steps of the setup share: what they get, and their frame with the ways back and on. */
import type { ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import { Panel } from '../display/Panel.tsx'
import { useEditing } from '../draft/document.tsx'
import type { Plan } from './plan.ts'

/** What every step gets. */
export interface StepProps {
  readonly document: ConfigurationDocument
  readonly plan: Plan
  /** Changes the plan; `step` in it leads there. */
  readonly go: (change: Partial<Plan>) => void
}

/** The end of each step: the way back, and on. */
export function StepPanel(props: {
  readonly title: string
  readonly back?: () => void
  readonly next?: () => void
  /** Why one cannot go on yet. */ readonly blocked?: string
  /** False: one cannot, and the step itself says why. */ readonly ready?: boolean
  readonly children: ReactNode
}) {
  const { t } = useTranslation('setup')
  const { mayEdit } = useEditing()
  const { next, blocked = '', ready = true } = props
  const isOpen = blocked === '' && ready && mayEdit
  return (
    <Panel title={props.title} testId="setup-panel">
      <form
        style={{ display: 'contents' }}
        onSubmit={(event) => {
          event.preventDefault()
          if (isOpen) next?.()
        }}
      >
        {props.children}
        {(props.back !== undefined || next !== undefined) && (
          <div className="h-setup-end">
            {props.back !== undefined && (
              <Button variant="default" onClick={props.back} data-testid="setup-back">
                {t('back')}
              </Button>
            )}
            {blocked !== '' && (
              <span className="h-dim" role="status">
                {blocked}
              </span>
            )}
            {next !== undefined && (
              <Button type="submit" disabled={!isOpen} data-testid="setup-next">
                {t('next')}
              </Button>
            )}
          </div>
        )}
      </form>
    </Panel>
  )
}
