/** The props and the frame that all setup steps share. */
import type { ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import type { ExpandedDocument } from '../../../node/api/contract/types.ts'
import { Panel } from '../display/Panel.tsx'
import { Form } from '../display/Form.tsx'
import { useEditing } from '../draft/document.tsx'
import type { Plan } from './plan.ts'

/** The props of every step. */
export interface StepProps {
  readonly document: ExpandedDocument
  readonly plan: Plan
  /** Updates the plan. Setting `step` navigates to that step. */
  readonly go: (change: Partial<Plan>) => void
}

/** The frame of a step, with its Back and Next buttons. */
export function StepPanel(props: {
  readonly title: string
  readonly back?: () => void
  readonly next?: () => void
  /** Why Next is disabled. */ readonly blocked?: string
  /** False disables Next; the step itself shows the reason. */ readonly ready?: boolean
  readonly children: ReactNode
}) {
  const { t } = useTranslation('setup')
  const { mayEdit } = useEditing()
  const { next, blocked = '', ready = true } = props
  const isOpen = blocked === '' && ready && mayEdit
  return (
    <Panel title={props.title} testId="setup-panel">
      <Form
        submit={() => {
          if (isOpen) next?.()
        }}
        style={{ display: 'contents' }}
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
      </Form>
    </Panel>
  )
}
