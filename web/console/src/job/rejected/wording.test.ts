import { expect, test } from 'vitest'

import { placeOf } from './wording'

test('a place has only the parts that are known', () => {
  expect(placeOf({ table: 'shop.public.orders', column: 'note' })).toBe('public.orders.note')
  expect(placeOf({ table: '', column: 'price' })).toBe('price')
})
