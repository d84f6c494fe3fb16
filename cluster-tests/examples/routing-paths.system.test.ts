/** Spellings of a path: which routes take them, what servers get, and which are refused. */
import test from 'ava'
import { startExample } from './example.ts'

test('routing-paths: paths are normalized as the modes match, forward and off specify', async (t) => {
  const { request } = await startExample(t, 'routing-paths')
  /** The status, or what the server got. */
  const to = async (listener: string, path: string): Promise<string | number> => {
    const { seen, status } = await request({ listener, path })
    return seen?.target ?? status
  }
  for (const listener of ['front', 'clean'])
    for (const path of ['/admin', '/%61dmin', '//admin/x', '/admin;x', '/admin%2fx'])
      t.is(await to(listener, path), 403, `${listener} ${path}`)
  t.is(await to('front', '/shop/../admin'), 400)
  t.is(await to('front', '/shop//%7Euser'), '/shop//%7Euser')
  t.is(await to('clean', '/shop/../admin'), 403)
  t.is(await to('clean', '/shop//x/../%7Euser?a=%41'), '/shop/~user?a=%41')
  t.is(await to('clean', '/shop/..%2fadmin'), 400)
  t.is(await to('objects', '/a/../b'), '/a/../b')
  t.is(await to('objects', '//admin'), '//admin')
})
