import { call, problemOf, test } from '../../testing/api.ts'

test('a haproxy.cfg is converted to a document, with notes on the unsupported parts', async (t) => {
  const { api, token } = t.context
  const options = { token: await token('operator') }
  const ask = (body: object) => call(api, 'POST', '/config/import', { ...options, body })
  const text = 'listen db\n  bind 127.0.0.1:5432\n  server a 127.0.0.1:5433 check\n  source 192.0.2.1:999\n'
  const made = await ask({ text })
  t.is(made.status, 200, made.text)
  t.like(made.body, {
    format: 'haproxy',
    problems: [],
    certificates: [],
    notes: [{ kind: 'skipped', line: 4, text: 'source 192.0.2.1:999' }],
  })
  t.regex((made.body as { yaml: string }).yaml, /port: 5432/)
  t.like((await ask({ text: `${text}${text.replace('db', 'other')}` })).body, {
    yaml: '',
    problems: [{ field: '/listeners/1/port' }],
  })
  problemOf(t, await ask({ text: 'hello' }), 400, 'invalid-request')
  problemOf(t, await ask({ text: 'http {', format: 'nginx' }), 400, 'invalid-request')
  problemOf(
    t,
    await call(api, 'POST', '/config/import', { token: await token('viewer'), body: { text } }),
    403,
    'forbidden',
  )
})

test('an unusable main service is named, and the document is still returned', async (t) => {
  const { api, token } = t.context
  const text = 'server { location /old { return 301 /new; } location / { proxy_pass http://unix:app.sock; } }'
  const { body } = await call(api, 'POST', '/config/import', { token: await token('operator'), body: { text } })
  t.like(body, { problems: [], unusableCoded: { code: 'imports.mainServiceEmpty' } })
  t.regex((body as { unusable: string }).unusable, /no members/)
  t.regex((body as { yaml: string }).yaml, /listeners:/)
})

test('a keepalived.conf is imported alone or with a proxy’s file, without reading files on the node', async (t) => {
  const { api, token } = t.context
  const options = { token: await token('operator') }
  const ask = (body: object) => call(api, 'POST', '/config/import', { ...options, body })
  const text = '\ufefflisten db\r  bind 192.0.2.1:5432\r  server a 192.0.2.2:5432\r'
  const keepalived = `vrrp_instance one {\n state MASTER\n virtual_ipaddress {\n 192.0.2.1\n }\n}\ninclude ${import.meta.filename}\n`
  const pair = (await ask({ text, keepalived, node: 'n1' })).body as { yaml: string; notes: { why: string }[] }
  t.regex(pair.yaml, /vip: one[^]*preferredNode: n1/)
  t.like(pair.notes.at(-1), {
    file: 'keepalived.conf',
    line: 7,
    why: 'the include was not read: only `haechi import` reads other files',
    whyCoded: { code: 'keepalived.includeUnreadable', params: { cause: { code: 'imports.onlyCliReadsFiles' } } },
  })
  const blocked = await ask({
    text: 'virtual_server 192.0.2.1 80 {\n real_server 192.0.2.2 80 {\n MISC_CHECK {\n }\n }\n}\n',
  })
  t.like(blocked.body, { format: 'keepalived', notes: [{ blocks: true }] })
  t.like((await ask({ text: 'global\n' })).body, {
    yaml: '',
    problems: [{ message: 'there is nothing to serve: no listener was imported' }],
  })
  t.regex((await ask({ text: 'global\n  # \ufffd\n  user \ufffd\n' })).text, /line 3: the file was not saved as UTF-8/)
  problemOf(t, await ask({ text, keepalived: text }), 400, 'invalid-request')
})

test('notes and refusals have a code with parameters', async (t) => {
  const { api, token } = t.context
  const options = { token: await token('operator') }
  const ask = (body: object) => call(api, 'POST', '/config/import', { ...options, body })
  const text =
    'listen db\n  bind :5432\n  server a 127.0.0.1:5433\n  tcp-request content reject if { src -f bad.lst }\n'
  const cause = { code: 'imports.onlyCliReadsFiles' }
  const why = { code: 'imports.cannotRead', params: { path: 'bad.lst', cause } }
  t.like((await ask({ text })).body, {
    notes: [{ line: 4, whyCoded: { code: 'imports.ruleBlocked', params: { why } } }],
  })
  t.like((await ask({ text, keepalived: 'vrrp_instance \ufffd {\n}\n' })).body, {
    problems: [{ field: '/keepalived' }],
    detailCoded: {
      params: { fault: { params: { cause: { code: 'imports.badEncodingInFile', params: { line: 1 } } } } },
    },
  })
})
