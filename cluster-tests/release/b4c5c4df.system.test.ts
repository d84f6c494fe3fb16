import { demand } from '../../testing/demands.ts'
import { testRelease } from './compatibility.ts'
import { Level7Data } from './level-7.ts'

demand('whole-core', 'host-network')

testRelease('b4c5c4df', new Level7Data())
