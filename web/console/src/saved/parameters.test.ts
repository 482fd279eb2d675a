import { expect, test } from 'vitest'

import { changedValues, declared, defaultsOf } from './parameters'

const job = { job_mode: 'BATCH', run_date: '2026-12-23', parameters: { region: 'all', run_date: '' } }

test('the date of the start comes first, and a backfill leaves it out', () => {
  expect(Object.entries(defaultsOf(job))).toEqual([
    ['run_date', '2026-12-23'],
    ['region', 'all'],
  ])
  expect(declared(defaultsOf(job))).toEqual({ region: 'all' })
})

test('a streaming job takes no values', () => {
  expect(defaultsOf({ ...job, job_mode: 'STREAMING' })).toEqual({})
})

test('defaults are not sent, so that the run stays an ordinary one', () => {
  expect(changedValues({ run_date: '2026-12-23', region: '' }, defaultsOf(job))).toEqual({})
  expect(changedValues({ run_date: '2026-12-23', region: 'north' }, defaultsOf(job))).toEqual({ region: 'north' })
})
