/** Who may ask RAUC on an appliance: its D-Bus policy lies in `../root`. */
import { readFileSync } from 'node:fs'
import test from 'ava'

const read = (path: string): string => readFileSync(new URL(`../root/usr/${path}`, import.meta.url), 'utf8')

test('bug: RAUC had no service in the image, so that no release could be installed or marked good', (t) => {
  t.regex(read('share/dbus-1/system-services/de.pengutronix.rauc.service'), /^SystemdService=rauc\.service$/m)
  t.regex(read('lib/systemd/system/rauc.service'), /^BusName=de\.pengutronix\.rauc$/m)
})

test('the node cannot go around the agent: only root may ask RAUC', (t) => {
  const policy = read('share/dbus-1/system.d/de.pengutronix.rauc.conf')
  const [, others = '', root = ''] =
    /<policy context="default">([^]*?)<\/policy>[^]*<policy user="root">([^]*?)<\/policy>/.exec(policy) ?? []
  t.regex(others, /<deny send_destination="de\.pengutronix\.rauc"\/>/)
  t.notRegex(others, /<allow/)
  t.regex(root, /<allow send_destination/)
})
