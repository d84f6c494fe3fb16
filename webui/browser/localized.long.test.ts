/** The console in a browser, in the languages and colour schemes that the system tier leaves out. */
import { testPages, testSecondFactor, testSetup } from '../fixture/localized-tests.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

testPages('en', 'dark')
testPages('ko', 'light')
testPages('ko', 'dark')
testSecondFactor('ko', 'dark')
testSetup('ko', 'dark')
