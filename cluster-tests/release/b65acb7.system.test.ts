import { testRelease } from './compatibility.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core', 'host-network')

testRelease('b65acb7')
