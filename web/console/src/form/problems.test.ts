import { expect, test } from 'vitest'

import type { JobProblem } from '../api/client'
import { blocksOf } from './blocks'
import { spotted } from './problems'

const text = 'env {}\nsource {\n  FakeSource { 原因 = "🚚", row.num = 5k, list = [ { a = 1 } ] }\n}'
const at = (code: string, word: string, ...options: string[]) => {
  const column = [...text.split('\n')[2]!.split(word)[0]!].length + 1
  const problem: JobProblem = { code, warning: false, line: 3, column, end_column: column + 1, message: '', options }
  return spotted(text, blocksOf(text, 'hocon'), [problem]).map(p => [p.at, p.missing?.join()])
}

test('problems are found at their options', () => {
  expect(at('CFG-030', '5k')).toEqual([['row.num', undefined]])
  expect(at('CFG-030', '1 }')).toEqual([['list.0.a', undefined]])
  expect(at('CFG-020', '{ 原因', 'x', 'y')).toEqual([['x', 'x'], ['y', 'y']])
  expect(at('CFG-020', '{ a', 'b')).toEqual([['list.0.b', 'b']])
  expect(at('CFG-024', 'row.num', 'z')).toEqual([['z', 'z']])
  expect(at('CFG-082', 'FakeSource')).toEqual([['plugin_output', 'plugin_output']])
})
