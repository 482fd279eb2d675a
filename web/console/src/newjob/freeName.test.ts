import { expect, test } from 'vitest'

import { freeName } from './freeName'

test('a name that is taken gets the lowest free number', () => {
  const jobs = ['a', 'a-2', 'a-4'].map(name => ({ name }))
  expect([freeName('a', jobs), freeName('b', jobs), freeName('a')]).toEqual(['a-3', 'b', 'a'])
})
