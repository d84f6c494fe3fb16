/** Editor of one rule: its action and its conditions. */
import { useTranslation } from 'react-i18next'
import { Fieldset, Group, Stack, Text } from '@mantine/core'
import { AddButton } from '../../../display/Allowed.tsx'
import { FieldGrid } from '../../../display/Panel.tsx'
import { bindEdited, itemOf, listAt } from '../../../draft/bind.ts'
import { useProblem } from '../../../draft/document.tsx'
import { ChoiceField, ListField, RemoveButton, TextField } from '../../../draft/Fields.tsx'
import { Lines } from '../../../draft/LinesField.tsx'
import { ruleLines, rulesOf } from '../../../draft/model/lines.ts'
import { metadataAt } from '../../../draft/model/metadata.ts'
import {
  actionOfRule,
  ruleActions,
  withAction,
  type Condition,
  type Rule,
  type RuleAction,
} from '../../../draft/model/rules.ts'
import { SchemaField } from '../../../draft/SchemaField.tsx'
import type { Edited } from '../../../features/feature.ts'
import { MatchFields, RedirectFields, RespondFields } from './RouteParts.tsx'

const groups = ['allOf', 'anyOf'] as const

const isOfResponse = (pointer: string): boolean => pointer.includes('/responseRules/')

/** The props of the fields that rules share with routes. */
const asPart = <Owner,>({ pointer, value, onChange }: Edited<Owner>) => ({
  owner: value,
  pointer,
  onChange: (field: string, next: Owner) => onChange(`${pointer}/${field}`, next),
})

export function RuleFields({ title, ...edited }: Edited<Rule> & { readonly title: string }) {
  const { t } = useTranslation('rules')
  const { pointer, value: rule, onChange } = edited
  const bind = bindEdited(edited)
  const action = actionOfRule(rule)
  const isResponse = isOfResponse(pointer)
  const endsList = action === 'stop' || (!isResponse && (action === 'redirect' || action === 'respond'))
  const nextSteps = pointer.includes('/routes/') && !isResponse ? (['stop', 'reroute'] as const) : (['stop'] as const)
  return (
    <Fieldset legend={title} mt="xs" data-testid="rule-fields">
      <Stack gap="sm">
        <FieldGrid columns={4}>
          <ChoiceField
            pointer={`${pointer}/action`}
            label={t('action')}
            value={action ?? ''}
            choices={ruleActions
              .filter((value) => metadataAt(`${pointer}/${value}`) !== undefined)
              .map((value) => ({ value, label: t(`actions.${value}`) }))}
            onChange={(value) => value !== action && onChange('', withAction(rule, value as RuleAction))}
            testId="rule-action"
          />
          <ActionFields {...edited} />
          {!endsList && (
            <ChoiceField
              {...bind.optional('next')}
              textKey="rules:next"
              emptyLabel={t('steps.continue')}
              choices={['', ...nextSteps.map((value) => ({ value, label: t(`steps.${value}`) }))]}
            />
          )}
          {isResponse && <SchemaField {...bind.field('membersOnly')} textKey="rules:membersOnly" />}
          <SchemaField {...bind.field('description')} label={t('description')} />
        </FieldGrid>
        <Text fw={600}>{t('conditions')}</Text>
        <ConditionFields {...edited} />
        {groups.map((group) => (
          <ConditionGroup key={group} legend={t(`${group}.title`)} {...listAt(edited, group)} />
        ))}
        <Group gap="xs">
          {groups.map((group) => (
            <AddButton
              key={group}
              compact
              onClick={() => onChange('', { ...rule, [group]: [...(rule[group] ?? []), {}] })}
            >
              {t(`${group}.add`)}
            </AddButton>
          ))}
        </Group>
      </Stack>
    </Fieldset>
  )
}

function ActionFields(edited: Edited<Rule>) {
  const { t } = useTranslation('rules')
  const { pointer, value: rule, onChange } = edited
  const bindAction = <Action extends object>(key: RuleAction, value: Action) =>
    bindEdited({
      pointer: `${pointer}/${key}`,
      value,
      onChange: (field, next) => onChange(field, { ...rule, [key]: next }),
    })
  if (rule.setPath) {
    const bind = bindAction('setPath', rule.setPath)
    return (
      <>
        <TextField mono {...bind.trimmed('value')} textKey="rules:path" />
        <TextField mono {...bind.optional('regex')} textKey="rules:regex" />
        <SchemaField {...bind.field('normalize')} textKey="rules:normalize" />
      </>
    )
  }
  if (rule.setHeader) {
    const bind = bindAction('setHeader', rule.setHeader)
    return (
      <>
        <TextField mono {...bind.trimmed('name')} label={t('header')} />
        <TextField mono {...bind.field('value')} textKey="rules:value" />
        <TextField mono {...bind.optional('regex')} textKey="rules:regex" />
        <SchemaField {...bind.field('append')} label={t('append')} />
        <SchemaField {...bind.field('omitEmpty')} label={t('omitEmpty')} />
      </>
    )
  }
  if (rule.setVariable) {
    const bind = bindAction('setVariable', rule.setVariable)
    return (
      <>
        <TextField mono {...bind.trimmed('name')} textKey="rules:variable" />
        <TextField mono {...bind.field('value')} textKey="rules:value" />
      </>
    )
  }
  if (rule.setQuery)
    return <TextField mono {...bindAction('setQuery', rule.setQuery).trimmed('value')} textKey="rules:query" />
  if (rule.redirect) return <RedirectFields {...asPart(edited)} redirect={rule.redirect} />
  if (rule.respond) return <RespondFields {...asPart(edited)} respond={rule.respond} />
  return (
    rule.removeHeader !== undefined && (
      <TextField mono {...bindEdited(edited).trimmed('removeHeader')} label={t('header')} />
    )
  )
}

function ConditionFields(edited: Edited<Condition>) {
  const { t } = useTranslation()
  const { t: ownText } = useTranslation('rules')
  const bind = bindEdited(edited)
  const fault = useProblem()(edited.pointer)
  const headers = listAt(edited, 'responseHeaders')
  return (
    <div>
      <FieldGrid columns={4}>
        <ListField {...bind.list('hosts')} label={t('route.hosts')} placeholder={t('route.anyHost')} />
        <ListField {...bind.list('paths')} label={t('route.paths')} placeholder={t('route.anyPath')} />
        {isOfResponse(edited.pointer) && (
          <>
            <ListField {...bind.list('statuses')} textKey="rules:statuses" />
            <Lines
              pointer={headers.pointer}
              label={ownText('responseHeaders')}
              hint={t('route.rulesHint')}
              values={headers.value}
              write={ruleLines}
              read={rulesOf}
              onChange={(tests) => headers.onChange(headers.pointer, tests)}
            />
          </>
        )}
      </FieldGrid>
      <MatchFields {...asPart(edited)} subject="request" />
      {fault !== undefined && (
        <Text c="red" fz="xs">
          {fault}
        </Text>
      )}
    </div>
  )
}

function ConditionGroup({ legend, ...list }: Edited<Condition[]> & { readonly legend: string }) {
  const { t } = useTranslation('rules')
  return list.value.map((_, at) => (
    <Fieldset key={at} legend={`${legend} ${at + 1}`}>
      <Group justify="space-between" mb="xs">
        <SchemaField {...bindEdited(itemOf(list, at)).field('not')} label={t('not')} />
        <RemoveButton label={t('removeCondition')} onClick={() => list.onChange('', list.value.toSpliced(at, 1))} />
      </Group>
      <ConditionFields {...itemOf(list, at)} />
    </Fieldset>
  ))
}
