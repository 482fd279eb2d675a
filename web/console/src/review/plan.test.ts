import { expect, test } from 'vitest'

import type { ChangePlan, Offer, TableChange } from './plan'
import { deletionsOf, divide, offersOf, requestOf, rowsToCopy, shortener } from './plan'
import { approvalsOf, inScope, type SchemaChange } from './schema'

const table = (name: string, change: string, more: Partial<TableChange> = {}): TableChange => {
  return { pipeline: 1, table: name, change, reason: '', reason_code: change, targets: [name], ...more }
}
const offer = (kind: string, target: string, requested = false): Offer => {
  return { id: `${kind}:${target}`, kind, target, effect: '', if_kept: '', requested }
}
const planOf = (tables: TableChange[], deletions: Offer[]): ChangePlan => ({ compared: true, digest: '', tables, deletions })

test('a save without a chosen deletion withdraws those of an earlier save', () => {
  expect(deletionsOf(planOf([], [offer('table', 'a')]), [])).toBeUndefined()
  expect(deletionsOf(planOf([], [offer('table', 'a', true)]), [])).toEqual(['none'])
  expect(deletionsOf(planOf([], [offer('table', 'a', true), offer('table', 'b')]), ['table:b'])).toEqual(['table:b'])
})

test('the rows that a mirror deletes anyway are not offered as a choice', () => {
  const mirrored = table('a', 'copied_again', { mirror_deletes: true })
  const plan = planOf([mirrored], [offer('rows', 'a'), offer('column', 'a'), offer('rows', 'b')])
  expect(offersOf(plan).map(({ id }) => id)).toEqual(['column:a', 'rows:b'])
})

test('tables that go out of sync come first, and a returning table is not folded away', () => {
  const returning = table('c', 'unchanged', { reason_code: 'returns' })
  const { changed, same } = divide([table('a', 'unchanged'), table('b', 'added'), returning, table('d', 'out_of_sync')])
  expect(changed.map(t => t.table)).toEqual(['d', 'b', 'c'])
  expect(same.map(t => t.table)).toEqual(['a'])
})

test('a table without an estimate does not count as empty', () => {
  const tables = [table('a', 'added', { estimated_rows: 7 }), table('b', 'copied_again'), table('c', 'removed')]
  expect(rowsToCopy(tables)).toEqual({ rows: 7, unknown: 1 })
})

test.each([
  [['crm.public.a', 'crm.sales.b'], 'public.a'],
  [['crm.public.a', 'shop.public.a'], 'crm.public.a'],
  [['shop.a', 'shop.b'], 'shop.a'],
])('the first of %s is shown as %s', (names, shown) => {
  expect(shortener(names)(names[0]!)).toBe(shown)
})

test('a request leaves the date to each start, and restores a version by its number', () => {
  const file = { text: 'x', format: 'hocon', variables: { run_date: '2020-01-01', region: 'eu' } }
  const proposal = { name: 'a', version: 2, file }
  expect(requestOf(proposal).variables).toEqual({ region: 'eu' })
  expect(requestOf({ ...proposal, restores: 1 })).toEqual({ name: 'a', restore_version: 1 })
})

test('an approval covers neither an ignored change nor a drop that was not chosen', () => {
  const changes = [
    { id: 'waits' },
    { id: 'needs', needs_drop: true },
    { id: 'drops' },
    { id: 'ignored', decision: 'ignore' },
    { id: 'revived', decision: 'ignore' },
    { id: 'approved', decision: 'approve' },
  ] as SchemaChange[]
  const { approve, approve_drop } = approvalsOf(inScope(changes, ['revived']), ['drops', 'ignored'])
  expect(approve.map(({ id }) => id)).toEqual(['waits', 'revived'])
  expect(approve_drop.map(({ id }) => id)).toEqual(['drops'])
})
