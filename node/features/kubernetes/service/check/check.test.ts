import test from 'ava'
import { annotated, backends, documentOf, ingress } from '../plan/testing/plans.ts'
import { checkObjects } from './check.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

async function notesFor(ingressClassName: string): Promise<string> {
  const metadata = { name: 'shop', namespace: 'default', uid: '1', creationTimestamp: '2026-01-01T00:00:00Z' }
  const object = { metadata, spec: { ingressClassName, rules: [] } }
  const source = { notes: [], list: async (kind) => (kind === 'Ingress' ? [object] : []), get: async () => undefined }
  return (await checkObjects(source, undefined, undefined)).notes.join()
}

test('the check says that it has not read all of the ConfigMaps of ingress-nginx, if an Ingress is written for that', async (t) => {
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

test('bug: an Ingress that loses a global guard of ingress-nginx is not reported as served', async (t) => {
  const shop = ingress('shop/web', 1, ['a.test / Prefix web'], { ingressClassName: 'nginx' })
  const resultWith = async (data: object, policy?: object, application = 'ingress-nginx') => {
    const labels = { 'app.kubernetes.io/name': application }
    const lists = {
      Ingress: [shop],
      Service: backends,
      ConfigMap: [{ metadata: { name: 'c', namespace: 'n', labels }, data }],
    }
    const source = { notes: [], list: async (kind) => lists[kind] ?? [], get: async () => undefined }
    const accessLists = [{ name: 'office', prefixes: ['10.0.0.0/8'] }]
    const document = documentOf({ profile: 'ingress-nginx', policy }, { accessLists })
    const target = {
      active: revisionOf(document),
      connection: 'prod',
      settings: document.discovery!.kubernetes[0]!.controller!,
    }
    const { result, reasons } = (await checkObjects(source, undefined, target)).objects[0]!
    return [result, ...reasons].join(': ')
  }
  const office = { 'whitelist-source-range': '10.0.0.0/8' }
  t.regex(await resultWith(office), /^changed: .*whitelist-source-range.*n\/c/)
  t.regex(await resultWith({ 'global-auth-url': 'http://a/' }, { allow: ['office'] }), /^changed: .*global-auth-url/)
  t.is(await resultWith(office, { allow: ['office'] }), 'served')
  t.is(await resultWith(office, undefined, 'other'), 'served')
  t.is(await resultWith({ 'enable-modsecurity': 'false', 'block-cidrs': '', 'use-gzip': 'true' }), 'served')
})
