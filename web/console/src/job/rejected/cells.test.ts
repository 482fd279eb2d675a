import { expect, test } from 'vitest'

import { faultyCell, keyText } from './cells'

const cells = [
  { column: 'shop', text: 'a' },
  { column: 'id', text: '7' },
  { column: 'phone', text: '', null: true },
]

test('a key is shown whole or not at all', () => {
  expect(keyText({ cells, key: ['shop', 'id'] })).toBe('shop a, id 7')
  expect(keyText({ cells, key: ['shop', 'renamed'] })).toBe('')
  expect(keyText({ key: ['id'] })).toBe('')
})

test('the faulty cell is found in any case', () => {
  expect(faultyCell({ cells, column: 'PHONE' })).toBe(cells[2])
  expect(faultyCell({ cells })).toBeUndefined()
})
