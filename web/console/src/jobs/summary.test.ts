import { expect, test } from 'vitest'

import type { JobSummary } from '../api/client'
import { inOrder, remarksOf } from './summary'

const job = (name: string, more: object = {}) => ({ name, runs: [], saved: { name }, ...more }) as unknown as JobSummary

test('open rejected rows and schema changes are shown beside a failure, each with its page', () => {
  const last = { job_id: '7', state: 'failed', error: 'token expired' }
  expect(remarksOf(job('prices', { last, open_rejected_rows: 8, schema_changes: 2, schema_job_id: '6' }))).toEqual([
    { kind: 'failure', text: 'token expired' },
    { kind: 'schemaChanges', count: 2, to: '/jobs/6/schema' },
    { kind: 'rejectedRows', count: 8, to: '/jobs/7#problems' },
  ])
})

test('rejected rows that were retried or discarded are not mentioned', () => {
  expect(remarksOf(job('prices', { last: { job_id: '7', state: 'finished', rejected_rows: 8 } }))).toEqual([])
})

test('rows keep a given order, and new ones come last', () => {
  const names = inOrder([job('new'), job('b'), job('a')], ['a', 'b']).map(({ name }) => name)
  expect(names).toEqual(['a', 'b', 'new'])
})
