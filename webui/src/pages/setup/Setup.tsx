/**
 * The setup wizard, from a new cluster to the first response: machines, address, servers, port, review, test. Input
 * goes into the console's single draft; only the review applies it.
 */
import { useEffect, useRef, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Stepper } from '@mantine/core'
import { useLocation, useSearch } from 'wouter'
import type { ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { PageHead } from '../../display/Panel.tsx'
import { useEditing } from '../../draft/document.tsx'
import { ReadOnlyNote, WithDocument } from '../../draft/ObjectPage.tsx'
import { freeName } from '../../draft/model/operations.ts'
import { AddressStep } from '../../setup/AddressStep.tsx'
import { ClusterStep } from '../../setup/ClusterStep.tsx'
import { keepPlan, steps, usePlan, type Plan, type Step } from '../../setup/plan.ts'
import { PortStep } from '../../setup/PortStep.tsx'
import { ReviewStep } from '../../setup/ReviewStep.tsx'
import { markSeen } from '../../overview/setup-seen.ts'
import { ServersStep } from '../../setup/ServersStep.tsx'
import { freeServiceName, listenerOf, poolOf } from '../../setup/service.ts'
import '../../setup/setup.css'
import type { StepProps } from '../../setup/StepPanel.tsx'
import { TestStep } from '../../setup/TestStep.tsx'
import { addWords } from '../../words/words.ts'

await addWords('setup', {
  en: async () => (await import('../../words/catalogs/setup-en.ts')).setupEn,
  ko: async () => (await import('../../words/catalogs/setup-ko.ts')).setupKo,
})

/** Preselects an existing VIP, which is most likely the intended one. */
function newPlan(document: ExpandedDocument): Plan {
  return {
    step: 'cluster',
    name: freeServiceName(document),
    vip: document.vips[0]?.name ?? freeName('main', document.vips),
    placed: false,
  }
}

export function Setup() {
  const { t } = useTranslation('setup')
  return <WithDocument title={t('title')}>{(document) => <Steps document={document} />}</WithDocument>
}

function Steps({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('setup')
  const { current } = useEditing()
  const [, navigate] = useLocation()
  const asked = new URLSearchParams(useSearch()).get('step')
  const stored = usePlan()
  // Applied, but left without the last button: a user who returns wants another service.
  const isOver =
    asked === null &&
    stored?.step === 'test' &&
    current !== undefined &&
    listenerOf(current.document, stored) !== undefined
  const kept = isOver ? undefined : stored
  const plan: Plan = kept ?? newPlan(document)
  const step = steps.find((one) => one === asked) ?? plan.step
  const go = (change: Partial<Plan>): void => {
    const next = { ...plan, ...change }
    keepPlan(next)
    if (change.step !== undefined) navigate(`/setup?step=${change.step}`)
  }
  // Do not redirect this browser to the setup again.
  useEffect(markSeen, [])
  const view = useRef<HTMLDivElement>(null)
  const before = useRef(step)
  useEffect(() => {
    if (before.current === step) return
    before.current = step
    // The focused element is gone after a step change. Focus the next input, or else the start of the step.
    const first = view.current?.querySelector<HTMLElement>('[data-first]') ?? view.current
    first?.focus()
    window.scrollTo(0, 0)
  }, [step])

  const pool = poolOf(document, plan)
  const listener = listenerOf(document, plan)
  const servers = pool?.members.length ?? 0
  const vip = document.vips.find(({ name }) => name === plan.vip)
  const applied = current !== undefined && listenerOf(current.document, plan) !== undefined
  const reached: Readonly<Record<Step, boolean>> = {
    cluster: true,
    address: true,
    servers: plan.placed,
    port: plan.placed && servers > 0,
    review: listener !== undefined && servers > 0,
    test: applied,
  }
  const notes: Readonly<Record<Step, string>> = {
    cluster: '',
    address: !plan.placed ? '' : plan.vip === '' ? t('done.own') : (vip?.address ?? ''),
    servers: servers === 0 ? '' : t('done.servers', { count: servers }),
    port: listener === undefined ? '' : String(listener.port),
    review: applied ? t('done.applied') : '',
    test: '',
  }
  const props: StepProps = { document, plan, go }
  const views: Readonly<Record<Step, () => ReactNode>> = {
    cluster: () => <ClusterStep {...props} />,
    address: () => <AddressStep {...props} />,
    servers: () => <ServersStep {...props} />,
    port: () => <PortStep {...props} />,
    review: () => <ReviewStep {...props} />,
    test: () => <TestStep {...props} />,
  }
  return (
    <>
      <PageHead title={t('title')} note={t('note')}>
        {step !== 'test' && (
          <Button variant="default" title={t('leaveHint')} onClick={() => navigate('/')} data-testid="setup-leave">
            {t('leave')}
          </Button>
        )}
      </PageHead>
      <ReadOnlyNote />
      <div className="h-setup">
        <nav aria-label={t('steps')} className="h-setup-steps">
          <Stepper
            active={steps.indexOf(step)}
            orientation="vertical"
            size="xs"
            iconSize={26}
            onStepClick={(at) => go({ step: steps[at]! })}
          >
            {steps.map((one) => (
              <Stepper.Step
                key={one}
                label={t(`step.${one}`)}
                description={notes[one]}
                allowStepSelect={reached[one]}
                data-testid={`setup-step-${one}`}
                {...(one === step ? { 'aria-current': 'step' as const } : {})}
              />
            ))}
          </Stepper>
        </nav>
        <div key={step} ref={view} tabIndex={-1}>
          {views[step]()}
        </div>
      </div>
    </>
  )
}
