/** Drop-down lists with thousands of options draw only the first matches. */
import { useTranslation } from 'react-i18next'
import type { ComboboxItem, OptionsFilter } from '@mantine/core'
import { useFormat } from './format.ts'

const maxOptions = 100

/** Props for a `Select` or `MultiSelect` of `count` ungrouped options. A short list needs none. */
export function useLongChoices(): (count: number) => { readonly searchable?: true; readonly filter?: OptionsFilter } {
  const { t } = useTranslation()
  const format = useFormat()
  const filter: OptionsFilter = ({ options, search }) => {
    const text = search.trim().toLowerCase()
    const found = (options as ComboboxItem[]).filter(({ label }) => label.toLowerCase().includes(text))
    if (found.length <= maxOptions) return found
    // More typing cannot single out a name that is a part of many others.
    const exact = found.findIndex(({ label }) => label.toLowerCase() === text)
    if (exact > 0) found.unshift(...found.splice(exact, 1))
    const label = t('table.moreOptions', { more: format.count(found.length - maxOptions) })
    return [...found.slice(0, maxOptions), { value: label, label, disabled: true }]
  }
  return (count) => (count > maxOptions ? { searchable: true, filter } : {})
}
