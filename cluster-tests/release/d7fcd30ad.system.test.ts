import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level10Data } from './level-10.ts'
import { testReserve } from './reserve.ts'

demand('whole-core', 'host-network')

testRelease('d7fcd30ad', new Level10Data())
testReserve('d7fcd30ad')
