import test from 'ava'
import fastify from 'fastify'
import { addJsonParser } from './json-parser.ts'

test('an exception while a large body is parsed fails the request, not the process', async (t) => {
  const app = fastify()
  t.teardown(() => app.close())
  addJsonParser(app, () => {
    throw new Error('no active document')
  })
  app.put('/', () => 'stored')
  const response = await app.inject({ method: 'PUT', url: '/', payload: { haechi: 1, padding: 'x'.repeat(300_000) } })
  t.is(response.statusCode, 500)
  t.is(response.json().message, 'no active document')
})
