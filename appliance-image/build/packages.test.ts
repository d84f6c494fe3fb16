import test from 'ava'
import { formatLock, lockDifferences, lockReport, parseLock } from './packages.ts'
import { BuildFailure } from './programs.ts'

const openssl = { name: 'openssl', version: '3.0.17-1~deb12u2', architecture: 'amd64' }
const tzdata = { name: 'tzdata', version: '2025b-0+deb12u1', architecture: 'all' }

test('the lock file is sorted, and read as it was written', (t) => {
  const text = formatLock([tzdata, openssl])
  t.true(text.endsWith('\nopenssl 3.0.17-1~deb12u2 amd64\ntzdata 2025b-0+deb12u1 all\n'))
  t.deepEqual(parseLock(text), [openssl, tzdata])
})

test('a malformed lock file line is named in the error', (t) => {
  t.throws(() => parseLock('openssl\n'), { message: 'packages.lock: not understood: openssl' })
})

test('differences between the lock file and the mirror are listed per package', (t) => {
  const newer = { ...openssl, version: '3.0.18-1' }
  t.deepEqual(lockDifferences([openssl, tzdata], [openssl, tzdata]), [])
  t.deepEqual(lockDifferences([openssl, tzdata], [newer, { ...tzdata, name: 'adduser' }]), [
    `adduser: new, ${tzdata.version}`,
    'openssl: 3.0.17-1~deb12u2 → 3.0.18-1',
    `tzdata: gone, was ${tzdata.version}`,
  ])
})

test('a build reports packages that differ from the lock file, and only a locked build fails', (t) => {
  const used = [{ ...openssl, version: '3.0.18-1' }]
  const difference = /openssl: 3\.0\.17-1~deb12u2 → 3\.0\.18-1/
  t.regex(lockReport([openssl], used, false), difference)
  t.throws(() => lockReport([openssl], used, true), { instanceOf: BuildFailure, message: difference })
  t.is(lockReport([openssl], [openssl], true), "Debian's packages have the versions in packages.lock.")
})
