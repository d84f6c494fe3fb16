import test from 'ava'
import * as fc from 'fast-check'
import { maxReportBytes, parseLoadReport } from './load-report.ts'

test('the text, JSON and binary forms are read', (t) => {
  for (const [value, utilization] of [
    ['TEXT cpu_utilization=0.3, mem_utilization=0.8, rps_fractional=10.0, named_metrics.a=0.4', 0.3],
    ['TEXT cpu_utilization:0.3,application_utilization:1.5', 1.5],
    ['TEXT application_utilization=0, cpu_utilization=3e-1', 0.3],
    ['TEXT application_utilization=0.000', 0],
    ['JSON {"cpu_utilization": 0.3, "named_metrics": {"application_utilization": 0.4}}', 0.3],
    ['JSON {"cpuUtilization": 0.3, "applicationUtilization": 0.6}', 0.6],
    ['BIN CTMzMzMzM9M/', 0.3],
  ] as const)
    t.is(parseLoadReport(value, false), utilization, value)
  // cpu_utilization 0.25, rps 300, named_metrics {a: 1}, application_utilization 0.5.
  const hex = '09000000000000d03f' + '18ac02' + '420c0a016111000000000000f03f' + '49000000000000e03f'
  t.is(parseLoadReport(Buffer.from(hex, 'hex').toString('base64').replaceAll('=', ''), true), 0.5)
})

test('malformed, absurd and oversized reports are ignored', (t) => {
  for (const value of [
    ...['', '-1', '85', 'NaN', 'Infinity', 'high'].map((number) => `TEXT cpu_utilization=${number}`),
    ...['', 'null', '[]', '{', '{"cpu_utilization": {}}'].map((json) => `JSON ${json}`),
    'cpu_utilization=0.3',
    'TEXT named_metrics.cpu_utilization=0.3',
    `TEXT cpu_utilization=0.3, ${'a'.repeat(maxReportBytes)}=1`,
    'BIN CTMzMzMz',
    'BIN CTMzMzMzM9M/Qn8=',
  ])
    t.is(parseLoadReport(value, false), -1, value)
})

test('any bytes give a utilization within bounds, or none', async (t) => {
  const isBounded = (bytes: Uint8Array): boolean => {
    const utilization = parseLoadReport(Buffer.from(bytes).toString('base64'), true)
    return utilization === -1 || (utilization >= 0 && utilization <= 10)
  }
  await t.notThrowsAsync(fc.assert(fc.property(fc.uint8Array({ maxLength: 40 }), isBounded)))
})
