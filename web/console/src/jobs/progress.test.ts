import { expect, test } from 'vitest'

import { cause, shortError } from './progress'

test('an error begins with what is wrong', () => {
  expect(shortError('pipeline 1: /in/prices.csv, line 3: "n/a" is not a number')).toBe('/in/prices.csv, line 3: "n/a" is not a number')
  expect(shortError('the target crm: connection refused')).toBe('the target crm: connection refused')
  expect(shortError('401: token expired')).toBe('401: token expired')
})

test('a cell shows the cause of an error, not its place', () => {
  expect(cause('pipeline 1: the LocalFile source: /in/prices.csv, line 3, column "price": "n/a" is not a number')).toBe('"n/a" is not a number')
  expect(cause('pipeline 2: connection refused')).toBe('connection refused')
})

test('a cause names no option', () => {
  expect(cause('job.conf:8:18: option "table_path" of source Jdbc: table a not found')).toBe('table a not found')
  expect(cause('数据源 Jdbc 的选项 "table_path"：没有表 a')).toBe('没有表 a')
})
