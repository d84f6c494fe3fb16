import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level8Data } from './level-8.ts'

demand('whole-core', 'host-network')

testRelease('0.5.0', new Level8Data())
