import { readFileSync } from 'node:fs'
import { join } from 'node:path'

import { expect, test } from 'vitest'

import { csvOf } from './csv'
import { countNew } from './list'
import { queryOf } from './query'
import { sentenceOf } from './sentences'
import { sqlOf } from './sql'

test('an event says who did it, if somebody did', () => {
  expect(sentenceOf({ event_type: 'job_submitted', actor: 'etl' })).toBe('job_submitted_by')
  expect(sentenceOf({ event_type: 'job_submitted' })).toBe('job_submitted')
  expect(sentenceOf({ event_type: 'job_failed' })).toBe('job_failed_only')
  expect(sentenceOf({ event_type: 'node_offline', attrs: { count: '3' } })).toBe('node_offline_moved')
  expect(sentenceOf({ event_type: 'sign_in_failed', attrs: { count: '3', user: 'ana' } })).toBe('sign_in_failed')
  expect(sentenceOf({ event_type: 'sign_in_failed', attrs: { count: '3' } })).toBe('sign_in_failed_unknown')
  expect(sentenceOf({ event_type: 'sign_in_refused', attrs: { reason: 'no_group', user: 'ana' } })).toBe('sign_in_refused_no_group')
  expect(sentenceOf({ event_type: 'sign_in_refused', attrs: { reason: 'no_group' } })).toBe('sign_in_refused')
  expect(sentenceOf({ event_type: 'history_queried', actor: 'ana', attrs: { sql: 'SELECT 1' } })).toBe('history_queried_by')
  expect(sentenceOf({ event_type: 'history_queried', actor: 'ana', attrs: { sql: 'SELECT 1', count: '2' } })).toBe('history_queried_again')
  expect(sentenceOf({ event_type: 'history_queried', actor: 'ana', attrs: { count: '2' } })).toBe('history_queried_often')
  expect(sentenceOf({ event_type: 'history_queried', actor: 'ana', attrs: { sql: 'SELEC', error: 'near "SELEC"' } })).toBe('history_queried_failed')
  expect(sentenceOf({ event_type: 'of_a_newer_version' })).toBeUndefined()
})

test('what a trigger has done is not put down to the owner of the job', () => {
  expect(sentenceOf({ event_type: 'job_submitted', actor: 'admin', client: 'schedule' })).toBe('job_submitted_schedule')
  expect(sentenceOf({ event_type: 'job_restored', actor: 'admin', client: 'continuous' })).toBe('job_restored')
  expect(sentenceOf({ event_type: 'job_submitted', actor: 'admin', client: 'console' })).toBe('job_submitted_by')
})

test('without a time range, the last day is shown', () => {
  expect(queryOf({ q: '', since: '', type: 'jobs' })).toEqual({ since: '24h', type: 'jobs', failures: 'once' })
  expect(queryOf({ since: 'all' })).toEqual({ failures: 'once' })
})

test('events that are newer than the list are counted', () => {
  const events = ['5', '4', '3'].map(event_id => ({ event_id }))
  expect([countNew(events, events), countNew(events, events.slice(2)), countNew(events, []), countNew(events)]).toEqual([0, 2, 3, 0])
  expect(countNew(events, [{ event_id: 'gone' }, ...events.slice(1)])).toBe(1)
})

const go = (file: string) => readFileSync(join(import.meta.dirname, '../../../..', file), 'utf8')

test('every type of event that a node records has a sentence, with and without a user', () => {
  // Their Chinese texts are checked by the type of zh.ts.
  const actions = /^\/\/ The actions of audit events\.\nconst \(([^]*?)^\)/m.exec(go('db/state/audit.go'))?.[1] ?? ''
  const audited = [...actions.matchAll(/= "(\w+)"/g)].map(m => m[1]!)
  const seen = /kind of the event: ([\w, ]+), or an action/.exec(go('db/views/views_cluster.go'))?.[1]?.split(', ') ?? []
  const types = [...new Set([...audited, ...seen])].filter(type => type !== 'job_status') // which isn't listed
  expect(types.length).toBeGreaterThan(30)
  expect(types.filter(event_type => !sentenceOf({ event_type }) || !sentenceOf({ event_type, actor: 'ana' }))).toEqual([])
})

test('exported text stays text in spreadsheets', () => {
  expect(csvOf([['=1+1', '-5', 'a,"b"', '', '+x', '＝A1', 'plain']])).toBe(`\uFEFF'=1+1,-5,"a,""b""","",'+x,'＝A1,plain\n`)
})

test('the SQL page gets the same filter', () => {
  const sql = sqlOf({ q: "O'Neil", type: 'access', since: '24h', severity: 'warning' })
  expect(sql).toContain("event_ms >= extract(epoch FROM now() - interval '24 hours') * 1000")
  expect(sql).toContain("strpos(lower(job_name), 'o''neil')")
  expect(sql).toContain("severity <> 'info'")
  expect(sqlOf({})).toContain("WHERE event_type <> 'job_status'\nORDER BY")
})
