import { expect, test } from 'vitest'

import type { JobSummary } from '../api/client'
import { inOrder, remarksOf } from './summary'

const job = (name: string, more: object = {}) => ({ name, runs: [], saved: { name, health: {} }, ...more }) as unknown as JobSummary

test('open rejected rows and schema changes are shown beside a failure, each with its page', () => {
  const last = { job_id: '7', state: 'failed', error: 'token expired' }
  expect(remarksOf(job('prices', { saved: undefined, last, open_rejected_rows: 8, schema_changes: 2, schema_job_id: '6' }))).toEqual([
    { kind: 'failure', text: 'token expired' },
    { kind: 'schemaChanges', count: 2, to: '/jobs/6/schema' },
    { kind: 'rejectedRows', count: 8, to: '/jobs/7#problems' },
  ])
})

test('a job fails since its first failure, also while it runs, but not while it is paused', () => {
  const running = { last: { job_id: '8', state: 'running' }, error_summary: 'the login was rejected' }
  const text = 'The login was rejected'
  const failing = { health: { failing: true, failing_since_ms: 5 } }
  expect(remarksOf(job('prices', { ...running, saved: failing }))).toEqual([{ kind: 'failure', text, since: 5 }])
  const paused = { health: { failing_since_ms: 5, paused_by: 'ana', paused_ms: 9 } }
  expect(remarksOf(job('prices', { ...running, saved: paused }))).toEqual([
    { kind: 'paused', by: 'ana', since: 9 },
    { kind: 'pausedFailure', text },
  ])
})

test('rejected rows that were retried or discarded are not mentioned', () => {
  expect(remarksOf(job('prices', { last: { job_id: '7', state: 'finished', rejected_rows: 8 } }))).toEqual([])
})

test('rows keep a given order, and new ones come last', () => {
  const names = inOrder([job('new'), job('b'), job('a')], ['a', 'b']).map(({ name }) => name)
  expect(names).toEqual(['a', 'b', 'new'])
})
