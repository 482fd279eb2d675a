import { expect, test } from 'vitest'

import { bySkipCode } from './skipped'

test('every skipped job is named once, also for a reason that the console does not know', () => {
  const refused = { name: 'c', reason: 'no slot' }
  const newer = { name: 'e', reason: 'it is archived', code: 'archived' }
  const manual = ['a', 'd'].map(name => ({ name, reason: '', code: 'manual' }))
  expect(bySkipCode([...manual, refused, { name: 'b', reason: '', code: 'running' }, newer])).toEqual({
    known: [
      ['manual', ['a', 'd']],
      ['running', ['b']],
    ],
    others: [refused, newer],
  })
})
