import test from 'ava'
import { commandLevel } from '../../node/state/level.ts'
import { slotBytes } from './layout.ts'
import { blockBytes, lastPage, slotLayout } from './slot.ts'

test('file system, hash tree and last page fill a slot', (t) => {
  const { dataBlocks, hashBlocks } = slotLayout()
  t.true((dataBlocks + hashBlocks + 1) * blockBytes <= slotBytes)
  t.true((dataBlocks + hashBlocks + 1) * blockBytes > slotBytes - 4 * blockBytes, 'and waste nothing')
})

test('the hash tree of a small file system has the size that veritysetup gives it', (t) => {
  // 128 data blocks: superblock and one block of hashes.
  t.deepEqual(slotLayout((128 + 2 + 1) * blockBytes), { dataBlocks: 128, hashBlocks: 2 })
})

test('the last page is one block, and has what the initramfs looks for', (t) => {
  const page = lastPage('ab'.repeat(32), '1.2.3', { dataBlocks: 10, hashBlocks: 2 })
  t.is(page.length, blockBytes)
  t.true(
    page.startsWith(
      `haechi-slot=1\nversion=1.2.3\nhash-offset=40960\nroot-hash=${'ab'.repeat(32)}\ncommand-level=${commandLevel}\n\0`,
    ),
  )
  t.throws(() => lastPage('none', '1.2.3'), { message: /root hash/ })
})
