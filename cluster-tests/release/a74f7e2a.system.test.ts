import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level8Data } from './level-8.ts'

demand('whole-core', 'host-network')

testRelease('a74f7e2a', new Level8Data())
