import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level7Data } from './level-7.ts'

demand('whole-core', 'host-network')

testRelease('0.4.0', new Level7Data())
