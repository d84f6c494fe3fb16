import test from 'ava'
import { checkObjects } from './check.ts'

async function notesFor(ingressClassName: string): Promise<string> {
  const metadata = { name: 'shop', namespace: 'default', uid: '1', creationTimestamp: '2026-01-01T00:00:00Z' }
  const ingress = { metadata, spec: { ingressClassName, rules: [] } }
  const source = { notes: [], list: async (kind) => (kind === 'Ingress' ? [ingress] : []), get: async () => undefined }
  return (await checkObjects(source, undefined, undefined)).notes.join()
}

test('the check says that it has not read the ConfigMaps of ingress-nginx, if an Ingress is written for that', async (t) => {
  t.regex(await notesFor('nginx'), /Not checked: the ConfigMaps of ingress-nginx/)
  t.notRegex(await notesFor('traefik'), /ConfigMaps/)
})
