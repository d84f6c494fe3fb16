/** Rules of static files. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { staticFilesMessages } from './messages/en.ts'
import { dotSegment, staticUses, type StaticSettings } from './values.ts'

export const staticRules: FeatureRules = { check: checkStatic }

function checkStatic(document: ExpandedDocument, out: ProblemList): void {
  for (const { settings, listener, route, field } of staticUses(document)) {
    if ((settings.directory === undefined) === (settings.archive === undefined))
      out.add(`${field}/archive`, staticFilesMessages.oneRoot())
    if (listener.normalizePath === 'off') out.add(field, staticFilesMessages.needsNormalization())
    if (settings.maintenance) {
      if (route.pool === undefined || route.poolMap !== undefined || settings.fallback === undefined)
        out.add(`${field}/maintenance`, staticFilesMessages.maintenanceNeeds())
    } else if ((route.pool ?? route.pools ?? route.poolMap) !== undefined) {
      for (const key of ['fallback', 'status'] as const)
        if (settings[key] !== undefined) out.add(`${field}/${key}`, staticFilesMessages.missGoesToPool())
    }
    checkNames(settings, field, out)
  }
}

function checkNames(
  { index, tryFiles = [], fallback, mimeTypes = [] }: StaticSettings,
  field: string,
  out: ProblemList,
): void {
  const checkFile = (path: string, key: string): void => {
    if (dotSegment.test(path) || /\/$|\/\/|\?/.test(path)) out.add(`${field}/${key}`, staticFilesMessages.notFilePath())
  }
  for (const [i, name] of index.entries()) checkFile(name, `index/${i}`)
  for (const [i, path] of tryFiles.entries()) checkFile(path.replace(/\/?\$path(\/$)?/, '/name'), `tryFiles/${i}`)
  if (fallback !== undefined) checkFile(fallback, 'fallback')
  for (const [i, { extension }] of mimeTypes.entries())
    if (mimeTypes.findIndex((other) => other.extension === extension) < i)
      out.add(`${field}/mimeTypes/${i}/extension`, staticFilesMessages.extensionTwice({ extension }))
}
