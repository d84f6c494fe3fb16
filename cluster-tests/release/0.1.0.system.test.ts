import { testRelease } from './compatibility.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core', 'host-network')

testRelease('0.1.0')
