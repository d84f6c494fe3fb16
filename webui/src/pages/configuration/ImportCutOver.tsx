/** The cut-over list of an import: what to do outside the file, with the commands. */
import { useTranslation } from 'react-i18next'
import { Code, List, Text } from '@mantine/core'
import type { ImportView } from '../../../../node/api/contract/types.ts'
import { localize } from '../../words/localize.ts'

export function ImportCutOver({ steps = [] }: { readonly steps: ImportView['cutOver'] }) {
  const { t } = useTranslation()
  if (steps.length === 0) return null
  return (
    <div data-testid="import-cut-over">
      <Text fw={600}>{t('import.cutOver')}</Text>
      <List
        type="ordered"
        size="sm"
        spacing="xs"
        styles={{ itemWrapper: { width: '100%' }, itemLabel: { width: '100%' } }}
      >
        {steps.map(({ text, textCoded, subjects, commands }) => (
          <List.Item key={text}>
            {localize(text, textCoded)}
            <div className="h-dim">{subjects.join(', ')}</div>
            <Code block style={{ whiteSpace: 'pre-wrap', overflowWrap: 'anywhere' }}>
              {commands.join('\n')}
            </Code>
          </List.Item>
        ))}
      </List>
    </div>
  )
}
