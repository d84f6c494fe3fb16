import test from 'ava'
import { localDirectories } from '../../node/cli/core/connection.ts'
import { nodeDirectory } from './order.ts'

test('bug: in the shell of an appliance, the haechi command finds the node without --dir', (t) => {
  t.true(localDirectories('/root').includes(nodeDirectory))
})
