/** All alarm destinations of the example are notified. Local receivers replace the real ones. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { destinationPlans } from '../../node/operations/alarms/plans.ts'
import type { Notice } from '../../node/operations/alarms/notices.ts'
import { httpReceiver, lineReceiver, mailReceiver } from '../../node/operations/alarms/testing/receivers.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { waitFor } from '../lab/wait.ts'

const notice: Notice = {
  status: 'raised',
  key: 'pool-empty/web',
  condition: 'pool-empty',
  object: 'web',
  severity: 'critical',
  title: 'No member of pool web is up',
  next: 'Check the servers',
  sinceEpochMs: 1_790_000_000_000,
  clearedEpochMs: null,
  stage: '',
}

test('alarms.yaml: the chat, on-call and archive destinations are notified', async (t) => {
  const read = validateDocument(
    parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'alarms.yaml'), 'utf8')),
  )
  if (!read.ok) return t.fail(JSON.stringify(read.problems))
  const { webhooks, mail, syslog } = read.document.alarms!
  const authority = await makeCertificate('authority', { ca: true })
  const { pem: cert, keyPem: key } = await makeCertificate('localhost', { issuer: authority, names: ['localhost'] })
  const [hook, post, log] = await Promise.all([
    httpReceiver(),
    mailReceiver({ keys: { cert, key }, login: 'haechi\0its password' }),
    lineReceiver(),
  ])
  t.teardown(() => Promise.all([hook.close(), post.close(), log.close()]))
  const here = {
    webhooks: webhooks.map((one) => ({ ...one, url: `http://127.0.0.1:${hook.port}/haechi` })),
    // `mail-token.test.ts` has a token endpoint.
    mail: mail
      .filter(({ oauth }) => oauth === undefined)
      .map((one) => ({ ...one, host: 'localhost', port: post.port })),
    syslog: syslog.map((one) => ({ ...one, host: '127.0.0.1', port: log.port })),
  }
  for (const { name, deliver } of destinationPlans(here, (secret) => secret)) {
    const answer = await deliver(
      [notice],
      { clusterId: 'c1', nodeId: 'n1', nowEpochMs: 1_790_000_060_000 },
      { allowed: () => true, authorities: authority.pem, timeoutMs: 5000 },
    )
    t.true(answer.ok, `${name}: ${answer.text}`)
  }
  await waitFor('all have been told', () => hook.got.length + post.got.length + log.got.length === 3 || 'not yet', {
    timeoutMs: 5000,
  })
  t.truthy(hook.got[0]!.headers['x-haechi-signature'])
  t.deepEqual(post.got[0]!.to, ['on-call@example.com'])
  t.regex(log.got[0]!, /^<130>1 .*No member of pool web is up/)
})
