/** Who may change where scripts run. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { authorize } from '../../changes/authorization/authorize.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

function documentOf(listener: object, route: object = {}): ConfigurationDocument {
  const routes = [{ name: 'r', respond: {}, ...route }]
  const checked = validateDocument({
    haechi: 1,
    scripts: [{ name: 'one', source: 'export function onRequest() {}' }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes, ...listener }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

test('an operator can neither attach nor detach a script, but can edit its listener', (t) => {
  const scripts = ['one']
  for (const attached of [documentOf({ scripts }), documentOf({}, { scripts })]) {
    t.truthy(authorize({ role: 'operator' }, revisionOf(attached), revisionOf(documentOf({}))))
    t.truthy(authorize({ role: 'operator' }, revisionOf(documentOf({})), revisionOf(attached)))
  }
  t.falsy(
    authorize({ role: 'operator' }, revisionOf(documentOf({ scripts })), revisionOf(documentOf({ scripts, port: 81 }))),
  )
})
