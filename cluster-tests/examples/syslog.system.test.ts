/** docs/examples/syslog.yaml with a real rsyslog. */
import test from 'ava'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { Rsyslog, whyNoRsyslog } from '../interop/rsyslog.ts'
import { startExample, until } from './example.ts'
import { certificateDirectory } from './tls.ts'

skipIf(test, whyNoRsyslog())(
  'lines wait for a collector that is down or not trusted, and need no local log file',
  async (t) => {
    const rsyslog = new Rsyslog('127.63.4.2')
    t.teardown(() => rsyslog.destroy())
    const { ca, certificate, key } = rsyslog.pem
    const certificates = certificateDirectory(t, { 'siem-ca.ca.pem': ca, 'siem-client.pem': certificate + key })
    const example = await startExample(t, 'syslog', {
      changes: { 'authority:': '#authority:' },
      arguments: ['--certificates', certificates, '--access-log', certificates, '--metrics', '127.63.4.1:9100'],
    })
    const metrics = async (): Promise<string> => (await fetch('http://127.63.4.1:9100/metrics')).text()
    const logged = (text: RegExp) =>
      until(
        `the log has ${text}`,
        () => text.test(example.log()),
        () => example.log(),
      )
    await example.request({ path: '/first' })
    await logged(/siem.*ECONNREFUSED/)
    await logged(/operations.*ECONNREFUSED/)
    await logged(/the access log cannot be written/)
    await example.request({ path: '/second' })

    rsyslog.start()
    await until('the warning arrives', () =>
      rsyslog.lines('udp', 'system').some((line) => /^local1\.warning .*forwarding fails/.test(line)),
    )
    await example.change({ 'name: siem': 'name: renamed' })
    await logged(/renamed.*certificate/)
    t.regex(await metrics(), /^haechi_syslog_waiting\{collector="renamed",log="access"\} 2$/m)

    await example.change({ '#authority:': 'authority:' })
    await until(
      'both lines arrive',
      () => rsyslog.lines('tls', 'access').length === 2,
      () => example.log(),
    )
    t.regex(rsyslog.lines('tls', 'access').join('\n'), /^local0\.info \S+ \{.*"\/first".*\}\n.*"\/second"/)
    t.deepEqual(rsyslog.lines('udp', 'access'), [])
  },
)
