import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../../config/fixture/documents.ts'
import { HpackDecoder, maxBlockBytes } from './decoder.ts'
import { fieldDecoder, type Field } from './testing/fields.ts'

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(/\s/g, ''), 'hex')
const decodeOne = (text: string): Field[] | undefined => fieldDecoder()(hex(text))

/**
 * Reads the dynamic table by its indexes, newest first. That ends with an invalid block, so the blocks are replayed.
 */
function tableAfter(blocks: readonly Buffer[]): Field[] {
  const decode = fieldDecoder()
  for (const block of blocks) decode(block)
  const table: Field[] = []
  for (let entry; (entry = decode(Buffer.of(0x80 | (62 + table.length)))) !== undefined;) table.push(...entry)
  return table
}

test('RFC 7541 C.1: integers', (t) => {
  t.deepEqual(decodeOne('2a'), [])
  // After an update to 1,337 bytes, an entry of that size fits and a larger one does not.
  const entry = (size: number): Buffer =>
    Buffer.concat([hex('3f9a0a 400161 7f'), Buffer.of(0x80 | ((size - 160) & 0x7f), 9), Buffer.alloc(size - 33, 'v')])
  t.is(tableAfter([entry(1337)]).length, 1)
  t.is(fieldDecoder()(entry(1338))?.length, 1)
  t.is(tableAfter([entry(1338)]).length, 0)
})

test('RFC 7541 C.2: the four representations', (t) => {
  const examples: [string, Field, isStored: boolean][] = [
    ['400a 6375 7374 6f6d 2d6b 6579 0d63 7573 746f 6d2d 6865 6164 6572', ['custom-key', 'custom-header'], true],
    ['040c 2f73 616d 706c 652f 7061 7468', [':path', '/sample/path'], false],
    ['1008 7061 7373 776f 7264 0673 6563 7265 74', ['password', 'secret'], false],
    ['82', [':method', 'GET'], false],
  ]
  for (const [block, field, isStored] of examples) {
    t.deepEqual(decodeOne(block), [field])
    t.deepEqual(tableAfter([hex(block)]), isStored ? [field] : [])
  }
})

const authority: Field = [':authority', 'www.example.com']
const noCache: Field = ['cache-control', 'no-cache']
const custom: Field = ['custom-key', 'custom-value']
const firstRequest: Field[] = [[':method', 'GET'], [':scheme', 'http'], [':path', '/'], authority]
const requests = {
  fields: [
    firstRequest,
    [...firstRequest, noCache],
    [[':method', 'GET'], [':scheme', 'https'], [':path', '/index.html'], authority, custom],
  ],
  tables: [[authority], [noCache, authority], [custom, noCache, authority]],
}

const isPrivate: Field = ['cache-control', 'private']
const date: Field = ['date', 'Mon, 21 Oct 2013 20:13:21 GMT']
const laterDate: Field = ['date', 'Mon, 21 Oct 2013 20:13:22 GMT']
const location: Field = ['location', 'https://www.example.com']
const gzip: Field = ['content-encoding', 'gzip']
const cookie: Field = ['set-cookie', 'foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1']
const responses = {
  fields: [
    [[':status', '302'], isPrivate, date, location],
    [[':status', '307'], isPrivate, date, location],
    [[':status', '200'], isPrivate, laterDate, location, gzip, cookie],
  ],
  tables: [
    [location, date, isPrivate, [':status', '302']],
    [[':status', '307'], location, date, isPrivate],
    [cookie, gzip, laterDate],
  ],
}
/** The responses of the RFC assume a table of 256 bytes. */
const tableOf256 = '3fe101'

const sequences = [
  {
    title: 'C.3: requests',
    ...requests,
    blocks: [
      '8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d',
      '8286 84be 5808 6e6f 2d63 6163 6865',
      '8287 85bf 400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65',
    ],
  },
  {
    title: 'C.4: requests with the Huffman code',
    ...requests,
    blocks: [
      '8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff',
      '8286 84be 5886 a8eb 1064 9cbf',
      '8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf',
    ],
  },
  {
    title: 'C.5: responses with evictions',
    ...responses,
    blocks: [
      `${tableOf256} 4803 3330 3258 0770 7269 7661 7465 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32
       3120 474d 546e 1768 7474 7073 3a2f 2f77 7777 2e65 7861 6d70 6c65 2e63 6f6d`,
      '4803 3330 37c1 c0bf',
      `88c1 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32 3220 474d 54c0 5a04 677a 6970 7738 666f
       6f3d 4153 444a 4b48 514b 425a 584f 5157 454f 5049 5541 5851 5745 4f49 553b 206d 6178 2d61 6765 3d33 3630 303b
       2076 6572 7369 6f6e 3d31`,
    ],
  },
  {
    title: 'C.6: responses with evictions and the Huffman code',
    ...responses,
    blocks: [
      `${tableOf256} 4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6 2d1b ff6e 919d 29ad
       1718 63c7 8f0b 97c8 e9ae 82ae 43d3`,
      '4883 640e ffc1 c0bf',
      `88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b d9ab 77ad 94e7 821d d7f2 e6c7 b335
       dfdf cd5b 3960 d5af 2708 7f36 72c1 ab27 0fb5 291f 9587 3160 65c0 03ed 4ee5 b106 3d50 07`,
    ],
  },
]

for (const { title, blocks, fields, tables } of sequences) {
  test(`RFC 7541 ${title}`, (t) => {
    const decode = fieldDecoder()
    for (const [at, block] of blocks.entries()) {
      t.deepEqual(decode(hex(block)), fields[at])
      t.deepEqual(tableAfter(blocks.slice(0, at + 1).map(hex)), tables[at])
    }
  })
}

test('the Huffman code of NUL, which node:http2 cannot send', (t) => {
  t.deepEqual(decodeOne('01 82 ffc7'), [[':authority', '\0']])
})

const invalid = {
  'padding of 8 bits': '01 86 00 00 00 00 00 ff',
  'padding of 11 bits': '01 82 07 ff',
  'nothing but padding': '01 81 ff',
  'padding of zeros': '01 81 00',
  'padding that ends with a zero': '01 81 06',
  'a long code that is cut off': '01 82 ff fe',
  'EOS in a value': '01 84 ff ff ff ff',
  'EOS between symbols': '01 85 07 ff ff ff e0',
  'EOS in a name': '00 84 ff ff ff ff 00',
  'index 0': '80',
  'an index into an empty dynamic table': 'be',
  'an index beyond the dynamic table': '4001 6100 bf',
  'a name index beyond the table, with indexing': '7e 00',
  'a name index beyond the table, without indexing': '0f2f 00',
  'a name index beyond the table, never indexed': '1f2f 00',
  'the largest index': 'ff ff ff ff 7f',
  'a size update above 4,096': '3f e2 1f',
  'a size update after a field': '82 20',
  'a size update that is cut off': '3f',
  'an index that is cut off': 'ff 80',
  'an index that is 2 modulo 2³²': 'ff 83 ff ff ff 0f',
  'an integer with endless zeros': '0f 80 80 80 80 80 00 00',
  'a length that is cut off': '01 7f',
  'a length of 2³¹': '01 7f 81 ff ff ff 07',
  'a missing name': '00',
  'a missing value': '00 01 61',
  'a name that is cut off': '00 02 61',
  'a value that is cut off': '01 02 61',
}
for (const [title, block] of Object.entries(invalid))
  test(`invalid: ${title}`, (t) => t.is(decodeOne(block), undefined))

test('valid at the limits: padding, the last static index, table size, empty strings', (t) => {
  t.deepEqual(decodeOne('01 81 07'), [[':authority', '0']])
  t.deepEqual(decodeOne('01 84 00 00 00 7f'), [[':authority', '00000']])
  t.deepEqual(decodeOne('bd'), [['www-authenticate', '']])
  t.deepEqual(decodeOne('20 3f e1 1f'), [])
  t.deepEqual(decodeOne('40 80 80 be'), [
    ['', ''],
    ['', ''],
  ])
})

test('a size update evicts the oldest entries, also when a second one follows', (t) => {
  const two = hex('4001 6100 4001 6200')
  t.is(tableAfter([two, hex('3f 23')]).length, 2)
  t.deepEqual(tableAfter([two, hex('3f 22')]), [['b', '']])
  t.deepEqual(tableAfter([two, hex('20 3f e1 1f')]), [])
})

test('a new entry may take its name from the entry that it evicts', (t) => {
  t.deepEqual(tableAfter([hex('3f 03 4001 6101 31 7e 01 32')]), [['a', '2']])
})

test('an entry larger than the table is decoded, and empties the table', (t) => {
  const block = hex('3f 03 4001 6101 31 7e 02 3232')
  t.deepEqual(fieldDecoder()(block)?.[1], ['a', '22'])
  t.deepEqual(tableAfter([block]), [])
})

test('the longest block is decoded at its largest expansion, and a longer one is refused', (t) => {
  // Zero bytes are the 5-bit code of "0" again and again.
  const length = maxBlockBytes - 7
  const rest = length - 0x7f
  const start = Buffer.of(0x82, 0x82, 0x01, 0xff, 0x80 | (rest & 0x7f), 0x80 | ((rest >> 7) & 0x7f), rest >> 14)
  const block = Buffer.concat([start, Buffer.alloc(length)])
  t.true(fieldDecoder()(block)?.[2]?.[1] === '0'.repeat((length * 8) / 5))
  t.is(fieldDecoder()(Buffer.concat([block, Buffer.of(0x82)])), undefined)
})

test('a sink stops decoding, and classifies a stored field once', (t) => {
  let [classified, seen] = [0, 0]
  const decoder = new HpackDecoder({ classify: () => ++classified, field: () => ++seen < 3 })
  classified = 0
  t.false(decoder.decode(hex('4001 6100 be be be be'), 0, 8))
  t.deepEqual([classified, seen], [1, 3])
})

test('damaged blocks never throw', async (t) => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 4 })
  await fc.assert(
    fc.property(fc.constantFrom(...sequences), damage, ({ blocks }, changes) => {
      const bytes = hex(blocks.join(''))
      for (const [at, byte] of changes) bytes[at % bytes.length] = byte
      t.true(fieldDecoder()(bytes) !== undefined || changes.length > 0)
    }),
    randomness(t, 2000),
  )
})
