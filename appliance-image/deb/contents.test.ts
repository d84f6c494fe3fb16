import test from 'ava'
import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { readSettings } from '../settings/read.ts'
import { packageVersion } from '../packaging/format.ts'
import { exampleSettings, kernelSections, normalUnit, sections } from './contents.ts'

const root = (path: string): string => readFileSync(new URL(`../root/usr/lib/${path}`, import.meta.url), 'utf8')

test("the package's units refer to nothing that exists only on an appliance", (t) => {
  for (const name of ['haechi.service', 'haechi-join.service', 'haechi.slice']) {
    const unit = normalUnit(root(`systemd/system/${name}`))
    t.notRegex(unit, /\/data\/|haechi-(?!join)\w+\.(service|socket)/, name)
    t.notRegex(unit, /^\w+=$(?<!BoundingSet=)/m, name)
  }
  t.regex(normalUnit(root('systemd/system/haechi.service')), /start --dir \/var\/lib\/haechi$/m)
})

test('only kernel settings that a load balancer needs are taken', (t) => {
  const settings = sections(root('sysctl.d/60-haechi.conf'), kernelSections)
  t.regex(settings, /ip_nonlocal_bind = 1/)
  t.notRegex(settings, /kernel\./)
  t.throws(() => sections(settings, ['Colours']), { message: /no section "Colours"/ })
})

test('a pre-release version sorts before its release in dpkg and rpm', (t) => {
  t.is(packageVersion('1.2.0-rc.1'), '1.2.0~rc.1')
})

test('the example settings lack only the secret', (t) => {
  const filled = exampleSettings.replace('secret: ""', 'secret: 5f1d7c3b9a80e2466f0c1b8d7e92a3c4')
  t.true(readSettings(parse(filled)).ok)
  t.false(readSettings(parse(exampleSettings)).ok)
})

test('bug: systemd stopped the node when the out-of-memory killer ended a WAF engine', (t) => {
  const unit = root('systemd/system/haechi.service')
  for (const text of [unit, normalUnit(unit)]) t.regex(text, /^OOMPolicy=continue$/m)
})
