import test from 'ava'
import { sourceOffer } from './source-offer.ts'

test('the source offer lists each source package once, including those built into other packages', (t) => {
  const queried = [
    'linux-signed-amd64 (= 6.12.1+1), linux (= 6.12.1-1), ',
    'linux (= 6.12.1-1), , ',
    'busybox (= 1:1.37.0-6), , glibc (= 2.41-12)',
  ].join('\n')
  const text = sourceOffer({ version: '1.2.3', built: '2026-01-02T03:04:05.000Z', revision: 'abc' }, queried)
  t.deepEqual(text.match(/^[^ \n]*=.*/gm), [
    'busybox=1:1.37.0-6 https://snapshot.debian.org/package/busybox/1%3A1.37.0-6/',
    'glibc=2.41-12 https://snapshot.debian.org/package/glibc/2.41-12/',
    'linux-signed-amd64=6.12.1+1 https://snapshot.debian.org/package/linux-signed-amd64/6.12.1%2B1/',
    'linux=6.12.1-1 https://snapshot.debian.org/package/linux/6.12.1-1/',
  ])
})
