import { writeFileSync } from 'node:fs'

import { expect, inject, onTestFinished, test } from 'vitest'

import { replaceJobFile, settled, useBrowser, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'
import { addConnection, seikan, uniqueName } from './postgres'

const open = useBrowser()
const patient = { timeout: 120_000, interval: 300 }

test('a CDC job accepts a new column, gets a reviewed edit after a refused one, and is retired', { timeout: 400_000 }, async () => {
  const crm = addConnection('crm', "CREATE TABLE people (id int PRIMARY KEY, tax text); INSERT INTO people VALUES (1, 't1'), (2, 't2')")
  const warehouse = addConnection('warehouse')
  const name = uniqueName('people')
  const file = (transform = '', interval = 300) => `env { job.name = ${name}, job.mode = STREAMING, checkpoint.interval = ${interval}, schema-changes = ask }
source { Postgres-CDC { connection = ${crm.name}, table-names = ["${crm.name}.public.people"] } }
transform { ${transform} }
sink { Jdbc { connection = ${warehouse.name}, generate_sink_sql = true, table = "public.copies" } }`
  const save = (text: string, ...flags: string[]) => {
    const path = `${inject('cluster').dir}/${name}.conf`
    writeFileSync(path, text)
    seikan('job', 'save', path, '-m', 'cluster', ...flags)
  }
  const copied = (rows: string) => expect.poll(() => warehouse.query("SELECT string_agg(copies::text, ' ' ORDER BY id) FROM copies"), patient).toBe(rows)
  const slots = 'SELECT count(*) FROM pg_replication_slots WHERE database = current_database()'
  const held = () => crm.query(`SELECT (${slots}), (SELECT count(*) FROM pg_publication)`)
  save(file(), '--trigger', 'continuous')
  onTestFinished(() => {
    if (seikan('job', 'saved', '-m', 'cluster').includes(name)) seikan('job', 'remove', name, '-m', 'cluster')
  })

  const { page, errors } = await open()
  const click = (text: string) => page.getByRole('button', { name: text, exact: true }).last().click()
  const heading = (text: string) => page.getByRole('heading', { name: text }).waitFor()
  const check = async () => {
    await settled(page)
    await fits(page)
    await readsWell(page)
    await isAccessible(page)
  }
  await copied('(1,t1) (2,t2)')

  crm.psql("ALTER TABLE people ADD mobile text; UPDATE people SET mobile = 'm' || id; INSERT INTO people VALUES (3, 't3', 'm3')")
  await copied('(1,t1) (2,t2) (3,t3)')
  await visit(page, `/saved/${name}`)
  await page.getByRole('link', { name: 'Review schema change' }).click()
  await page.getByRole('row', { name: 'public.people New column mobile, text' }).waitFor()
  await check()
  await click('Apply changes')
  await copied('(1,t1,m1) (2,t2,m2) (3,t3,m3)')

  const edit = async (transform: string) => {
    await replaceJobFile(page, file(transform))
    await click('Save…')
  }
  await visit(page, `/submit?saved=${name}`)
  await edit('Filter { exclude_fields = [taks] }')
  await heading('These changes can’t run: 1 problem')
  await page.getByRole('row', { name: 'taks' }).waitFor()
  await heading('Version 1 keeps running')
  await check()
  crm.psql('DELETE FROM people WHERE id = 3')
  await copied('(1,t1,m1) (2,t2,m2)')

  await click('Back')
  await edit('Filter { exclude_fields = [tax] }')
  await page.getByRole('row', { name: 'Copied again public.people Its columns changed' }).waitFor()
  const drop = page.getByRole('checkbox', { name: 'Drop the column tax of public.copies' })
  expect(await drop.isChecked()).toBe(false)
  await check()
  await worksByKeyboard(page)
  expect(await page.evaluate(() => location.href + JSON.stringify(history.state))).not.toContain('exclude_fields')

  // Somebody else saves the job during the review.
  const saveAndDrop = async () => {
    await drop.check()
    await click('Save and delete data…')
    await click('Delete data')
  }
  save(file('', 400), '--apply', 'later')
  await saveAndDrop()
  await page.getByText('has changed since you reviewed it').waitFor()
  expect(await drop.isChecked()).toBe(false)
  await page.getByLabel('Note for version 3').fill('No tax numbers')
  await saveAndDrop()
  await copied('(1,m1) (2,m2)')

  await visit(page, `/saved/${name}#settings`)
  await page.getByRole('button', { name: 'No tax numbers' }).waitFor()
  await page.getByRole('button', { name: 'Version 1' }).first().click()
  await click('Restore this version…')
  await page.getByRole('row', { name: 'It now writes tax' }).waitFor()
  await click('Save and apply')
  await copied('(1,m1,t1) (2,m2,t2)')

  expect(held()).toBe('1|1')
  await visit(page, `/saved/${name}#settings`)
  await click('Delete job…')
  await page.getByRole('row', { name: /^Replication slot .* Dropped/ }).waitFor()
  await page.getByRole('row', { name: /^Publication .* Dropped/ }).waitFor()
  await page.getByText('Without the slot, the job can’t be restored.').first().waitFor()
  expect(await page.getByLabel('Keep the replication slot').isChecked()).toBe(false)
  await check()
  await click('Delete job')
  await page.getByRole('status').getByText(`${name} deleted.`).waitFor()
  await expect.poll(held, patient).toBe('0|0')
  await copied('(1,m1,t1) (2,m2,t2)')
  expect(errors).toEqual([])
})
