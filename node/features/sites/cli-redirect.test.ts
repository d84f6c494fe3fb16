/** How `haechi site redirect` reads a host with a slash. */
import { test } from '../../api/testing/api.ts'
import { commandsOn } from '../../changes/testing/commands.ts'

const shop = { name: 'shop', hosts: ['shop.test'], listen: ['127.0.0.1'], servers: ['192.0.2.1:80'] }

test('bug: HOST/ with a path redirects only the front page, and with a host the whole domain', async (t) => {
  const { cli } = await commandsOn(t.context, { sites: [shop] })
  const after = async (words: string) => {
    t.like(await cli(`site redirect ${words} --yes`), { code: 0 })
    const { redirect, paths } = t.context.node.state().document.sites![0]!
    return [redirect?.host, paths?.map(({ path, exact, redirect: to }) => [path, exact, to!.location])]
  }
  const frontPage = [['/', true, '/app']]
  t.deepEqual(await after('shop.test/ /app'), [undefined, frontPage])
  t.deepEqual(await after('https://shop.test/ https://other.test/'), ['other.test', frontPage])
  t.deepEqual(await after('shop.test off'), [undefined, frontPage])
  t.deepEqual(await after('shop.test/ off'), [undefined, undefined])
  t.like(await cli('site redirect shop.test/ / --yes'), { code: 1 })
})
