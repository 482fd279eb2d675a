import { expect, test } from 'vitest'

import type { Guided } from '../../api/client'
import { changedTables, choiceOf, listTables, mergesTables, sharingTarget, withColumn, withTables } from './choices'

const saved: Guided = {
  name: 'crm',
  source: 'crm',
  target: 'warehouse',
  tables: ['accounts', 'contacts', 'deals'],
  columns: { contacts: { exclude: ['a', 'b'], masks: { email: 'hash', phone: 'null' } } },
}

test('a table counts as edited only if its choice means something else', () => {
  const contacts = { masks: { phone: 'null', email: 'hash' }, exclude: ['b', 'a'], where: '', rename: {} }
  expect(changedTables({ ...saved, columns: { contacts } }, saved).size).toBe(0)
  const job = { ...saved, tables: ['accounts', 'contacts', 'leads'], columns: { contacts: { ...contacts, masks: { email: 'hash' } } } }
  expect(Object.fromEntries(changedTables(job, saved))).toEqual({ contacts: 'edited', leads: 'added', deals: 'removed' })
})

test('a job has choices only for the tables that it reads', () => {
  expect(withTables(['accounts', 'constructor'], table => choiceOf(saved, table)).columns).toEqual({})
})

test('a column is left out through the list that the choice already has', () => {
  expect(withColumn({}, 'a', false)).toEqual({ exclude: ['a'] })
  expect(withColumn({ include: ['id', 'a'] }, 'a', false)).toEqual({ include: ['id'] })
})

test('the list keeps the names of the job, and the tables that the catalog lacks', () => {
  const catalog = [
    { name: 'a', schema: 'public' },
    { name: 'b', schema: 'public' },
    { name: 'sales.a', schema: 'sales' },
  ]
  const names = listTables(catalog, ['public.b', 'view']).map(table => `${table.name} ${table.label}`)
  expect(names).toEqual(['a public.a', 'public.b public.b', 'sales.a sales.a', 'view view'])
})

test('two tables cannot get one target', () => {
  const tables = listTables(saved.tables.map(name => ({ name, schema: 'public' })))
  const job = { ...saved, table_names: 'crm_${table_name}', columns: { deals: { target: 'crm_accounts' } } }
  expect(sharingTarget(job, tables, tables[2]!)?.name).toBe('accounts')
  expect(mergesTables(job)).toBe(false)
  expect(mergesTables({ ...job, table_names: 'crm' })).toBe(true)
})
