/** Finds the home pages that routes would lose if their archive were replaced. */
import { inSlices } from '../../../base/slices/slices.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import type { Hazard } from '../../../changes/review/model/hazard.ts'
import { pathOfStep, stepsOf } from '../filter/steps.ts'
import { staticFilesMessages } from '../messages/en.ts'
import { staticUses, type StaticSettings } from '../values.ts'
import { readArchive } from './archive.ts'
import type { Revision } from '../../../config/revision/revision.ts'

const maxPages = 20

/** One hazard for each missing file, with the first route that needs it. */
export async function lostHomePages(
  { expanded: document }: Revision,
  name: string,
  before: Buffer,
  after: Buffer,
): Promise<Hazard[]> {
  const uses = staticUses(document).filter(
    ({ settings, listener, route }) =>
      settings.archive === name && listener.enabled !== false && route.enabled !== false,
  )
  if (uses.length === 0) return []
  const [old, next] = [await readArchive(before), await readArchive(after)]
  const hazards = new Map<string, Hazard>()
  await inSlices(
    mapSteps(uses, ({ settings, listener, route, field }) => {
      for (const files of homePagesOf(settings, route.paths)) {
        const path = files.find((file) => Array.isArray(old.get(file)))
        if (path === undefined || hazards.has(path) || files.some((file) => Array.isArray(next.get(file)))) continue
        const message = staticFilesMessages.homePageLost({ path, route: route.name, listener: listener.name })
        const at = { object: name, field: `${field}/archive` }
        hazards.set(path, { kind: 'requests-refused', ...at, isHard: true, message, identity: path })
      }
    }),
  )
  return [...hazards.values()].slice(0, maxPages)
}

/** For `/`, each path of the route and the fallback: the files that can be that page. */
function homePagesOf(settings: StaticSettings, paths: readonly string[]): string[][] {
  const steps = stepsOf(settings).filter(({ kind }) => kind === 'file' || kind === 'index')
  const pages = ['/', ...paths].map((path) => steps.flatMap((step) => pathOfStep(step, path) ?? []))
  return settings.fallback === undefined ? pages : [...pages, [settings.fallback]]
}
