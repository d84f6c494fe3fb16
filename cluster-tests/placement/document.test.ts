import test from 'ava'
import { validateDocument } from '../../node/config/validate.ts'
import { documentOf } from './document.ts'
import { describeDraw, drawOf, listenersOf, unusualNetworks } from './draw.ts'

const draws = Array.from({ length: 28 }, (_, at) => drawOf(1, at + 1))

test('the first 14 draws have every unusual network, without a fault', (t) => {
  const healthy = draws.slice(0, 14).filter(({ faults, layout }) => faults.length === 0 && layout.network !== 'open')
  t.deepEqual(
    healthy.map(({ layout }) => layout.network),
    [...unusualNetworks],
  )
})

test('written and imported documents are valid, and have the drawn groups and addresses', (t) => {
  t.is(new Set(draws.map(({ layout }) => `${layout.binding} ${layout.isImported}`)).size, 4)
  for (const draw of draws) {
    const { layout } = draw
    const result = validateDocument(documentOf(layout))
    if (!result.ok) return t.fail(`${describeDraw(draw)}: ${JSON.stringify(result.problems)}`)
    const { vips, listeners } = result.document
    t.deepEqual(
      vips.map(({ name, group }) => [name, group]),
      layout.vips.map(({ name, scope }) => [name, layout.mode === 'groups' ? scope : undefined]),
    )
    t.deepEqual(
      Object.fromEntries(
        listeners.map((one) => [one.name, one.address ?? vips.find(({ name }) => name === one.vip)!.address]),
      ),
      Object.fromEntries(listenersOf(layout).map(({ name, address }) => [name, address])),
    )
  }
})
