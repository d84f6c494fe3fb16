import test from 'ava'
import { annotated, ingress } from '../plan/testing/plans.ts'
import { checkObjects } from './check.ts'

async function notesFor(ingressClassName: string): Promise<string> {
  const metadata = { name: 'shop', namespace: 'default', uid: '1', creationTimestamp: '2026-01-01T00:00:00Z' }
  const object = { metadata, spec: { ingressClassName, rules: [] } }
  const source = { notes: [], list: async (kind) => (kind === 'Ingress' ? [object] : []), get: async () => undefined }
  return (await checkObjects(source, undefined, undefined)).notes.join()
}

test('the check says that it has not read the ConfigMaps of ingress-nginx, if an Ingress is written for that', async (t) => {
  t.regex(await notesFor('nginx'), /Not checked: the ConfigMaps of ingress-nginx/)
  t.notRegex(await notesFor('traefik'), /ConfigMaps/)
})

test('bug: an Ingress with a redirect and a login is served unchanged, and one with a redirect and the WAF is not', async (t) => {
  const users = { metadata: { name: 'users', namespace: 'shop' }, data: { auth: btoa(`kim:{SHA}${'A'.repeat(27)}=`) } }
  const resultWith = async (guard: Record<string, string>) => {
    const moved = annotated(ingress('shop/moved', 1, ['a.test / Prefix web']), {
      'permanent-redirect': 'https://b.test/',
      ...guard,
    })
    const source = { notes: [], list: async (kind) => (kind === 'Ingress' ? [moved] : []), get: async () => users }
    return (await checkObjects(source, undefined, undefined)).objects[0]
  }
  t.like(await resultWith({ 'auth-type': 'basic', 'auth-secret': 'users' }), { result: 'served', reasons: [] })
  t.regex((await resultWith({ 'enable-modsecurity': 'true' }))!.reasons.join(), /`waf` has no effect/)
})
