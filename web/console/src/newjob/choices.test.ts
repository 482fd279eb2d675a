import { expect, test } from 'vitest'

import type { Guided, Readiness, TargetState } from '../api/client'
import { countChanges } from './changes'
import { parseRate } from './rate'
import { asChosen, askedTargets, existingRows, isReady, rowsOf, splitTarget } from './targets'

const job: Guided = { name: 'copy', source: 'crm', target: 'dw', tables: ['crm.public.a', 'crm.public.b'] }
const target = (source: string, name: string, more?: Partial<TargetState>) => ({ table: source, source, name, connection: 'dw', ...more })
const planned = (...targets: TargetState[]): Readiness => ({ planned: true, checks: [], findings: [], targets })

test('a choice that was undone does not count as a change', () => {
  const undone = { ...job, tables: ['crm.public.b', 'crm.public.a'], table_names: '', columns: { 'crm.public.a': { masks: {}, key: [] } } }
  expect(countChanges(undone, job)).toEqual({ tables: 0, settings: 0 })
})

test('added, removed and edited tables are counted apart from settings', () => {
  const tables = ['crm.public.a', 'crm.public.c']
  const edited = { ...job, tables, table_names: 'x_${table_name}', columns: { 'crm.public.a': { where: 'id > 1' } } }
  expect(countChanges(edited, job)).toEqual({ tables: 3, settings: 1 })
})

test('a shared target or a missing privilege blocks the job, and a second connection does not', () => {
  expect(isReady(planned(target('a', 'x'), target('a', 'x', { connection: 'lake' })), 'dw')).toBe(true)
  expect(isReady(planned(target('a', 'x'), target('b', 'x')), 'dw')).toBe(false)
  expect(isReady(planned(target('a', 'x', { grants: ['GRANT'] })), 'dw')).toBe(false)
  expect(isReady({ ...planned(), planned: false }, 'dw')).toBe(false)
})

test('the table that takes the target of another one comes first', () => {
  const asked = askedTargets({ ...job, within: 'crm', table_names: 'x_${table_name}', columns: { 'crm.public.b': { target: 'x_a' } } })
  expect(rowsOf(asked, 'dw')[0]).toMatchObject({ source: 'crm.public.b', name: 'crm.x_a', sharedWith: 'crm.public.a' })
})

test('a planned table is found among the choices by its longest name', () => {
  const found = asChosen([target('crm.public.a', 'x'), target('crm.sales.a', 'y')], { ...job, tables: ['a', 'sales.a'] })
  expect(found.map(({ table }) => table)).toEqual(['a', 'sales.a'])
})

test('existing rows have no total unless all targets have an estimate', () => {
  const known = target('a', 'a', { state: 'has_rows', rows: 5 })
  expect(existingRows([known, target('b', 'b', { state: 'missing' })]).rows).toBe(5)
  expect(existingRows([known, target('b', 'b', { state: 'has_rows' })]).rows).toBe(0)
})

test('an error of a target blocks a planned job, and a warning does not', () => {
  expect(isReady({ ...planned(), findings: [{ message: 'no column' }] }, 'dst')).toBe(false)
  expect(isReady({ ...planned(), findings: [{ message: 'not checked', warning: true }] }, 'dst')).toBe(true)
})

test('a dot inside the name of a table does not end its schema', () => {
  for (const name of ['dw.v1.orders', 'dw."v1.orders"']) expect(splitTarget(job, target('public."v1.orders"', name))).toEqual(['dw.', 'v1.orders'])
  expect(splitTarget(job, target('erp.orders', 'dw.erp_orders'))).toEqual(['dw.', 'erp_orders'])
})

test('a rate limit is a whole number or invalid', () => {
  expect(['', '0', ' 200 '].map(parseRate)).toEqual([0, 0, 200])
  for (const text of ['10k', '1.5', '-5', '1,000', '1e3', '1234567890']) expect(parseRate(text), text).toBeUndefined()
})
