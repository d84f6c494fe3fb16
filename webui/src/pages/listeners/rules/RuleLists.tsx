/** The request and response rules of a listener or route: two ordered lists, with a sentence for each rule. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Box, Group, Stack, Text } from '@mantine/core'
import { IconAdjustments, IconArrowDown, IconArrowUp } from '@tabler/icons-react'
import { AddButton } from '../../../display/Allowed.tsx'
import { DataTable, type Column } from '../../../display/DataTable.tsx'
import { IconButton } from '../../../display/IconButton.tsx'
import { Hint } from '../../../display/Text.tsx'
import { itemOf } from '../../../draft/bind.ts'
import { invalidIndexes, useEditing, useProblem } from '../../../draft/document.tsx'
import { RemoveButton } from '../../../draft/Fields.tsx'
import { FoldingPanel, FoldingPart } from '../../../draft/Fold.tsx'
import { withOptional } from '../../../draft/model/operations.ts'
import { ruleLists, withAction, type Rule, type RuleList, type RuleOwner } from '../../../draft/model/rules.ts'
import type { Edited } from '../../../features/feature.ts'
import '../../../words/rules.ts'
import { RuleFields } from './RuleFields.tsx'
import { sentenceOf } from './sentence.ts'

interface Props<Owner> {
  readonly owner: Owner
  readonly pointer: string
  /** `field`: what changes, as a pointer below the owner. */
  readonly onChange: (field: string, owner: Owner) => void
}

export function RuleLists<Owner extends RuleOwner>({ owner, pointer, onChange }: Props<Owner>) {
  const { t } = useTranslation('rules')
  const place = 'routes' in owner ? 'listener' : 'route'
  const Fold = place === 'listener' ? FoldingPanel : FoldingPart
  return (
    <Fold
      title={t('title')}
      note={t('note')}
      testId={place === 'listener' ? 'listener-rules' : 'route-rules'}
      pointers={ruleLists.map((list) => `${pointer}/${list}`)}
      holds={ruleLists.map((list) => owner[list] !== undefined && `${t(`${list}.title`)} ${owner[list].length}`)}
    >
      <Stack gap="md">
        {ruleLists.map((list) => (
          <OrderedRules
            key={list}
            list={list}
            note={t(`${list}.${place}`)}
            pointer={`${pointer}/${list}`}
            value={owner[list] ?? []}
            onChange={(field, rules) =>
              onChange(
                field.slice(pointer.length + 1),
                withOptional(owner, list, rules.length === 0 ? undefined : (rules as Owner[RuleList])),
              )
            }
          />
        ))}
      </Stack>
    </Fold>
  )
}

/** For a route's row in the list of routes. */
export function RuleCount({ owner: { rules = [], responseRules = [] } }: { readonly owner: RuleOwner }) {
  const { t } = useTranslation('rules')
  const n = rules.length + responseRules.length
  return n > 0 && <Text fz="xs">{t('count', { n })}</Text>
}

function OrderedRules({ list, note, ...edited }: Edited<Rule[]> & { readonly list: RuleList; readonly note: string }) {
  const { t } = useTranslation('rules')
  const { pointer, value: rules, onChange } = edited
  const { mayEdit, problems } = useEditing()
  const fault = useProblem()(pointer)
  const invalid = invalidIndexes(problems, pointer)
  /** The index of the rule whose fields are shown; -1: none. An invalid rule opens, and stays open once corrected. */
  const [open, setOpen] = useState(-1)
  const firstInvalid = rules.findIndex((_, at) => invalid.has(at))
  if (rules[open] === undefined && firstInvalid >= 0) setOpen(firstInvalid)
  const [reveal, setReveal] = useState<{ readonly index: number }>()
  const move = (from: number, to: number) => {
    onChange('', rules.with(from, rules[to]!).with(to, rules[from]!))
    setReveal({ index: to })
    if (open === from || open === to) setOpen(from + to - open)
  }
  const remove = (at: number) => {
    onChange('', rules.toSpliced(at, 1))
    if (open >= at) setOpen(open === at ? -1 : open - 1)
  }
  const add = () => {
    onChange('', [...rules, withAction({}, 'setHeader')])
    setReveal({ index: rules.length })
    setOpen(rules.length)
  }
  const columns: Column<{ readonly rule: Rule; readonly at: number }>[] = [
    { title: t('order'), width: 52, numeric: true, cell: ({ at }) => at + 1 },
    {
      title: t('rule'),
      cell: ({ rule, at }) => (
        <Box style={{ whiteSpace: 'normal', overflowWrap: 'anywhere' }}>
          <Text {...(invalid.has(at) && { c: 'red' })} data-testid="rule-sentence">
            {sentenceOf(rule, t)}
          </Text>
          {rule.description !== undefined && <Hint>{rule.description}</Hint>}
        </Box>
      ),
    },
    {
      title: <span className="h-hidden">{t('tools')}</span>,
      width: 144,
      cell: ({ at }) => (
        <Group gap={2} wrap="nowrap" justify="flex-end">
          <IconButton
            icon={IconAdjustments}
            label={t('details', { n: at + 1 })}
            aria-expanded={open === at}
            onClick={() => setOpen(open === at ? -1 : at)}
          />
          {mayEdit && (
            <>
              <IconButton
                icon={IconArrowUp}
                label={t('up', { n: at + 1 })}
                disabled={at === 0}
                onClick={() => move(at, at - 1)}
              />
              <IconButton
                icon={IconArrowDown}
                label={t('down', { n: at + 1 })}
                disabled={at === rules.length - 1}
                onClick={() => move(at, at + 1)}
              />
              <RemoveButton label={t('remove', { n: at + 1 })} onClick={() => remove(at)} />
            </>
          )}
        </Group>
      ),
    },
  ]
  return (
    <div data-testid={`list-${list}`}>
      <Group justify="space-between" mb={6}>
        <Group gap="xs" align="baseline">
          <Text fw={600}>{t(`${list}.title`)}</Text>
          <Hint>{note}</Hint>
        </Group>
        <AddButton compact onClick={add}>
          {t(`${list}.add`)}
        </AddButton>
      </Group>
      {fault !== undefined && <Text c="red">{fault}</Text>}
      {rules.length > 0 && (
        <DataTable
          caption={t(`${list}.title`)}
          columns={columns}
          rows={rules.map((rule, at) => ({ rule, at }))}
          rowKey={({ at }) => String(at)}
          severity={({ at }) => Number(invalid.has(at))}
          keepOrder
          reveal={reveal}
        />
      )}
      {rules[open] !== undefined && (
        <RuleFields key={open} title={t('details', { n: open + 1 })} {...itemOf(edited, open)} />
      )}
    </div>
  )
}
