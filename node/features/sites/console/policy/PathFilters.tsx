/** The exceptions and filters of a path, in its editor. */
import { useTranslation } from 'react-i18next'
import { Checkbox, Group } from '@mantine/core'
import { bindEdited } from '../../../../../webui/src/draft/bind.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { FoldingPart } from '../../../../../webui/src/draft/Fold.tsx'
import { isOn, settingsOf } from '../../../../../webui/src/draft/model/filters.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import { partsOf, type SitePath, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { shorterPaths } from '../../../../config/inheritance/levels.ts'
import { guardNames, type Surroundings } from './filters.ts'
import { PartSettings, useSettingTitles } from './PartSettings.tsx'
import { coversUrls, isPlainPath, pathKey } from '../../../../config/values/site-path.ts'

interface Props extends Edited<SitePath> {
  readonly site: SitePolicy
  readonly around: Surroundings
  /** The exception for the body limit then follows from the limit. */
  readonly hasOwnLimit: boolean
}

export function usePathTexts() {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const titles = useSettingTitles()
  // The editor has fields of its own for the limit and for client addresses.
  const filters = [...titles].filter(([field]) => field !== 'maxRequestBodyBytes')
  return {
    fields: filters.map(([field]) => field),
    titleOf: (field: string): string => (field === 'deny' ? t('kinds.status') : (titles.get(field) ?? field)),
    /** A guard that is turned off has no effect, so it is left out. */
    filtersOf: (path: SitePath): string[] =>
      filters.flatMap(([field, title]) => {
        if (field === 'access' && path.access?.clientAuthority === undefined) return []
        if (isOn(settingsOf(path, field))) return title
        return field in path && !guardNames.includes(field) ? `${title} (${t('off')})` : []
      }),
  }
}

export function PathFilters({ site, around, hasOwnLimit, ...edited }: Props) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { mayEdit, problems } = useEditing()
  const { fields, filtersOf, titleOf } = usePathTexts()
  const { pointer, value: path } = edited
  const except = bindEdited(edited).list('except')
  const above = partsOf(site).filter(
    (part) =>
      !('path' in part) ||
      (pathKey(part) !== pathKey(path) && coversUrls(part, path) && !(isPlainPath(path) && coversUrls(path, part))),
  )
  const liftable = guardNames.filter(
    (name) =>
      !(hasOwnLimit && name === 'maxRequestBodyBytes') &&
      (name === 'maintenance' ||
        except.values.includes(name) ||
        above.some((part) => isOn(settingsOf(part, name) || undefined))),
  )
  const parent = ['paths', ...except.values].reduce(
    (rest, field) => withOptional(rest, field as keyof SitePolicy, undefined),
    site,
  )
  return (
    <div>
      <Checkbox.Group
        mb="sm"
        label={t('except')}
        description={t('exceptHint')}
        error={problems.find(({ field }) => field.startsWith(except.pointer))?.text}
        value={[...except.values]}
        onChange={except.onChange}
      >
        <Group my={4}>
          {liftable.map((name) => (
            <Checkbox key={name} value={name} label={titleOf(name)} disabled={!mayEdit} />
          ))}
        </Group>
      </Checkbox.Group>
      <FoldingPart
        folded
        title={t('pathFilters')}
        pointers={fields.map((field) => `${pointer}/${field}`)}
        holds={filtersOf(path)}
      >
        <PartSettings
          {...edited}
          around={{ ...around, sites: [...around.sites, parent], paths: shorterPaths(site, path) }}
        />
      </FoldingPart>
    </div>
  )
}
