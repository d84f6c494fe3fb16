import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level6Data } from './level-6.ts'

demand('whole-core', 'host-network')

testRelease('0.3.0', new Level6Data())
