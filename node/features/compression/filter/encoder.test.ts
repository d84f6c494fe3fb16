import { randomBytes } from 'node:crypto'
import { gunzipSync } from 'node:zlib'
import test from 'ava'
import { Encoder, Step } from './encoder.ts'

/** Releases the encoder after `maxOutputs` pieces, as the filter does when its client leaves. */
function encode(input: Buffer, step: number, maxOutputs = Infinity) {
  const encoder = Encoder.take('gzip', 3)
  const pieces: Buffer[] = []
  const sink = {
    isOpen: true,
    onOutput(bytes: Buffer, length: number, last: boolean) {
      sink.isOpen = pieces.push(Buffer.from(bytes.subarray(0, length))) < maxOutputs && !last
      if (!sink.isOpen) encoder.release()
    },
  }
  encoder.write(input, 0, input.length, step, sink)
  if (sink.isOpen) encoder.release()
  return { encoder, output: Buffer.concat(pieces) }
}

const text = Buffer.from('the next response')

test('bug: a gzip stream that is abandoned at any step does not affect the next response', (t) => {
  for (const step of Object.values(Step))
    for (const bytes of [100, 200_000]) {
      encode(randomBytes(bytes), step, 1)
      t.deepEqual(gunzipSync(encode(text, Step.finish).output), text)
    }
})

test('the encoder of a complete gzip stream is reused', (t) => {
  t.is(encode(text, Step.finish).encoder, encode(text, Step.finish).encoder)
})
