import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { managerEffects } from './managed-objects.ts'

const route = (name: string) => ({ name, hosts: [`${name}.test`], respond: { status: 200 } })
const withListener = (name: string, port: number, routes: string[]) =>
  validateDocument({ haechi: 1, listeners: [{ name, address: '192.0.2.1', port, routes: routes.map(route) }] }).document

test('bug: renaming another tool’s listener while adding a route is a warning; losing its port or route is hard', (t) => {
  const managers = new Map(['listeners/web', 'listeners/web/routes/shop'].map((path) => [path, 'git']))
  const isHard = (port: number, routes: string[]) =>
    managerEffects(
      withListener('web', 80, ['shop']),
      withListener('front', port, routes),
      managers,
      undefined,
      true,
    ).map((effect) => effect.isHard)
  t.deepEqual([isHard(80, ['shop', 'news']), isHard(81, ['shop']), isHard(80, ['news'])], [[false], [true], [true]])
})
