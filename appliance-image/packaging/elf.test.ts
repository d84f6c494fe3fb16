import test from 'ava'
import { unmetNeeds } from './elf.ts'

const elf = (path, more = {}) => ({ path, libraries: [], versions: [], unversioned: [], provides: new Set(), ...more })
const others = [
  elf('bin/node', { provides: new Set(['napi_x']) }),
  elf('a/libquic.so.1', { provides: new Set(['quic_x']) }),
]
const needs = (more, path = 'a/addon.node') => unmetNeeds(elf(path, more), others)

test('symbol versions beyond glibc 2.28 and GCC 8 are reported', (t) => {
  const tooNew = ['GLIBC_2.29', 'GLIBCXX_3.4.26', 'CXXABI_1.3.12', 'GCC_12.0.0', 'GLIBC_ABI_DT_RELR', 'OPENSSL_3.0.0']
  t.deepEqual(needs({ versions: ['GLIBC_2.3.4', 'GLIBC_2.28', 'GLIBCXX_3.4.9', ...tooNew] }), tooNew)
})

test('a shipped library counts only where the loader finds it', (t) => {
  const linked = { libraries: ['libc.so.6', 'libquic.so.1'], unversioned: ['quic_x'] }
  t.deepEqual(needs({ ...linked, searchesOrigin: true }), [])
  t.deepEqual(needs(linked), ['libquic.so.1', 'quic_x'])
  t.deepEqual(needs({ ...linked, searchesOrigin: true }, 'b/addon.node'), ['libquic.so.1', 'quic_x'])
})

test('a function that the linker did not find is reported, unless Node.js has it', (t) => {
  t.deepEqual(needs({ unversioned: ['napi_x', 'gettid'] }), ['gettid'])
})
