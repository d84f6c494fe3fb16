/** Values that two sides have changed differently, for a person to choose from. */
import { useTranslation } from 'react-i18next'
import type { Overlap, Side } from '../../../node/config/change/three-way.ts'
import { Segments } from '../display/Segments.tsx'
import { describePath } from '../words/field-names.ts'

interface OverlapsProps {
  readonly overlaps: readonly Overlap[]
  /** By the path of the overlap. */
  readonly choices: ReadonlyMap<string, Side>
  readonly choose: (choices: ReadonlyMap<string, Side>) => void
  readonly labels: {
    readonly mine: string
    readonly theirs: string
    readonly takeMine: string
    readonly takeTheirs: string
  }
}

export function Overlaps({ overlaps, choices, choose, labels }: OverlapsProps) {
  const { t } = useTranslation()
  return (
    <div className="h-scroll h-scroll-short">
      {overlaps.map((overlap) => (
        <div key={overlap.path} className="h-overlap">
          <span className="h-change-path">{describePath(overlap.path)}</span>
          <div className="h-overlap-values">
            <span>{t('conflict.was')}</span>
            <code>{text(overlap.base)}</code>
            <span>{labels.mine}</span>
            <code>{text(overlap.mine)}</code>
            <span>{labels.theirs}</span>
            <code>{text(overlap.theirs)}</code>
          </div>
          <Segments
            aria-label={t('conflict.choose', { path: describePath(overlap.path) })}
            value={choices.get(overlap.path) ?? ''}
            onChange={(side) => choose(new Map(choices).set(overlap.path, side as Side))}
            labels={{ mine: labels.takeMine, theirs: labels.takeTheirs }}
          />
        </div>
      ))}
    </div>
  )
}

function text(value: unknown): string {
  if (value === undefined) return '–'
  const json = typeof value === 'string' ? value : JSON.stringify(value)
  return json.length > 200 ? `${json.slice(0, 200)}…` : json
}
