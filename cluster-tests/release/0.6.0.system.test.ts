import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level9Data } from './level-9.ts'
import { testReserve } from './reserve.ts'

demand('whole-core', 'host-network')

testRelease('0.6.0', new Level9Data())
testReserve('0.6.0')
