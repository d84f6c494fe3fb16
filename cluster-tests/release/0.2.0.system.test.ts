import { whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { testRelease } from './compatibility.ts'
import { Level5Data } from './level-5.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core', 'host-network')

testRelease('0.2.0', new Level5Data(), whyNoPrograms('pebble', 'knotd'))
