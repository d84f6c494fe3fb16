import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { lostHosts } from './lost-hosts.ts'
import { ownerOf } from './service/model/names.ts'

const documentOf = (sharedHosts?: object[]) => ({
  discovery: { kubernetes: [{ name: 'prod', controller: { sharedHosts } }] },
  pools: [{ name: 'web', managedBy: 'kubernetes/prod/Ingress/shop/web' }],
  listeners: [{ managedBy: ownerOf('prod', 'Ingress'), routes: [{ hosts: ['www.example.com'], pool: 'web' }] }],
})
const texts = (host: string, ...namespaces: string[]) =>
  atOnce(lostHosts(documentOf(), documentOf([{ host, namespaces }]))).map(({ message }) => message.text)

test('`sharedHosts` without the namespace that serves the host gets a warning', (t) => {
  t.regex(texts('www.example.com', 'blog').join(), /^Namespace shop serves www\.example\.com now, and loses it/)
  t.is(texts('*.example.com', 'blog').length, 1)
  t.deepEqual(texts('www.example.com', 'blog', 'shop'), [])
  t.deepEqual(texts('blog.example.com', 'blog'), [])
})
