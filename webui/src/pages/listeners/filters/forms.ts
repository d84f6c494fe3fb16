/** The filter forms that features contribute, and their texts. */
import { useTranslation } from 'react-i18next'
import { slotContents } from '../../../features/installed.ts'
import '../../../words/filter-forms.ts'

/** All filters, in the order in which a request passes them. `texts` is the prefix of the keys `title` and `note`. */
export const filterForms = () =>
  slotContents('forms')
    .flatMap(({ feature, content }) =>
      Object.entries(content.filters).map(([name, form]) => ({
        ...form,
        name,
        feature: feature.name,
        initial: content.initial?.[name],
        texts: `${feature.name}:filters.${name}`,
      })),
    )
    .sort((a, b) => a.order - b.order)

/** The feature whose filter, route condition or top-level section contains the field at `pointer`. */
export function ownerOf(field: string) {
  // A controller's policy, a site and its paths have the filters of a listener.
  const pointer = field.replace(/^\/(discovery\/.*\/policy|sites\/\d+(\/paths\/\d+)?)\//, '/listeners/0/')
  const [first = '', second = ''] = pointer
    .replace(/^\/listeners\/\d+(\/(routes|rules|responseRules|allOf|anyOf)\/\d+)*/, '')
    .split('/')
    .slice(1)
  return slotContents('forms').find(({ feature, content }) => {
    if (!pointer.startsWith('/listeners/'))
      return content.shared?.includes(first) || feature.places?.[first] !== undefined
    return first === 'match'
      ? content.match?.includes(second)
      : first in content.filters || content.actions?.includes(first) || content.fields?.includes(first)
  })
}

/** `/listeners/0/cache/ttl/2/freshFor` has the texts `fields.ttl.freshFor` of its feature. */
export function useFieldTexts(): (pointer: string) => { readonly label: string; readonly hint: string } {
  const { i18n } = useTranslation()
  return (pointer) => {
    const key = pointer
      .replace(/\/\d+(?=\/|$)/g, '')
      .split('/')
      .slice(-2)
      .join('.')
    const [label = key, hint = '']: readonly string[] =
      i18n.getResource(i18n.language, ownerOf(pointer)?.feature.name ?? '', `fields.${key}`) ?? []
    return { label, hint }
  }
}
