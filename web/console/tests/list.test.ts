import { expect, inject, onTestFinished } from 'vitest'

import { plain, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'
import { addConnection, type Database, seikan, uniqueName } from './postgres'

const open = useBrowser()
const inHalfAYear = `0 2 1 ${((new Date().getMonth() + 6) % 12) + 1} *`

const table = (name: string, rows: number) => `CREATE TABLE ${name} (id int PRIMARY KEY); INSERT INTO ${name} SELECT generate_series(1, ${rows});`

const sink = (to: Database, name: string) =>
  `sink { Jdbc { connection = "${to.name}", generate_sink_sql = true, database = "${to.name}", table = "public.${name}" } }`

const copy = (from: Database, to: Database, name: string) =>
  `env {}\nsource { Jdbc { connection = "${from.name}", table_path = "public.${name}" } }\n${sink(to, name)}`

const follow = (from: Database, to: Database, name: string) => `env { job.mode = "STREAMING", checkpoint.interval = 500 }
source { Postgres-CDC { connection = "${from.name}", table-names = ["${from.name}.public.${name}"], slot.name = "${from.name}" } }
${sink(to, name)}`

/** Saves a job until the test ends, and returns its name. */
async function save(prefix: string, text: string, settings: object): Promise<string> {
  const name = uniqueName(prefix)
  const session = inject('session')
  const answer = await fetch(new URL('/api/v1/saved-jobs', inject('cluster').url), {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', Cookie: `${session.name}=${session.value}` },
    body: JSON.stringify({ name, text, ...settings }),
  })
  expect(answer.status, await answer.text()).toBe(200)
  onTestFinished(() => void seikan('job', 'remove', '--match', name, '--yes'))
  return name
}

variation('a job is found by label and connection, jobs are run and paused together, and SQL has their weekly volume', async () => {
  const shop = addConnection('shop', table('orders', 7) + table('items', 5) + table('stock', 3))
  const warehouse = addConnection('warehouse')
  const lake = addConnection('lake')
  const stores = uniqueName('stores')
  const orders = await save('orders', copy(shop, warehouse, 'orders'), { schedule: inHalfAYear, labels: [stores] })
  const items = await save('items', copy(shop, lake, 'items'), { labels: [stores] })
  const stock = await save('stock', follow(shop, warehouse, 'stock'), { trigger: 'continuous', labels: [stores] })
  const unlabeled = await save('unlabeled', copy(shop, lake, 'orders'), { schedule: inHalfAYear })
  const { page, errors } = await open()
  const list = page.getByRole('region', { name: 'Jobs', exact: true })
  const names = async () => (await list.locator('.name').allInnerTexts()).sort()
  const row = (name: string) => list.getByRole('row').filter({ hasText: name })
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
  const notice = (text: string) => page.getByRole('status').getByText(text).waitFor()

  // The filters work before the first run, and a link keeps them.
  await visit(page, '/jobs')
  await page.getByRole('combobox', { name: 'Connection' }).selectOption(lake.name)
  await expect.poll(names).toEqual([items, unlabeled])
  await page.getByRole('combobox', { name: 'Label' }).selectOption(stores)
  await expect.poll(names).toEqual([items])
  await page.reload()
  await expect.poll(names).toEqual([items])
  expect(await row(items).innerText()).toMatch(new RegExp(`Not run yet.*${shop.name}\\s*→\\s*${lake.name}`, 's'))
  await page.getByRole('combobox', { name: 'Connection' }).selectOption('')
  await expect.poll(names).toEqual([items, orders, stock])
  await expect.poll(() => warehouse.query('SELECT count(*) FROM stock')).toBe('3')
  await readsWell(page)
  await worksByKeyboard(page)

  await page.getByRole('checkbox', { name: 'Select all jobs' }).check()
  await press('Run now')
  await notice(`2 runs started. Skipped, already running: ${stock}.`)
  await expect.poll(() => warehouse.query('SELECT count(*) FROM orders')).toBe('7')
  await expect.poll(() => lake.query('SELECT count(*) FROM items')).toBe('5')
  expect(lake.psql("SELECT to_regclass('orders') IS NULL"), 'the job without the label has not run').toBe('t')
  await isAccessible(page)

  await press('Pause…')
  const dialog = page.getByRole('dialog', { name: 'Pause 2 jobs?' })
  await dialog.getByRole('row').filter({ hasText: stock }).getByText('Stops with a savepoint').waitFor()
  await dialog.getByText(`Skipped, manual trigger: ${items}.`).waitFor()
  await isAccessible(page)
  await press('Pause 2 jobs')
  for (const name of [orders, stock]) await row(name).getByText('Paused', { exact: true }).waitFor()
  await expect.poll(() => shop.query(`SELECT active FROM pg_replication_slots WHERE slot_name = '${shop.name}'`)).toBe('f')
  shop.psql('INSERT INTO stock VALUES (4)')

  await press('Add label')
  await page.getByRole('dialog').getByLabel('Label').fill('reviewed')
  await page.keyboard.press('Enter')
  await row(stock).getByText('reviewed').waitFor()
  await row(stock).getByText(stores).waitFor()
  expect(warehouse.psql('SELECT count(*) FROM stock'), 'while the job is paused').toBe('3')
  await press('Resume')
  await notice(`2 jobs resumed. Skipped, manual trigger: ${items}.`)
  await expect.poll(() => warehouse.query('SELECT count(*) FROM stock')).toBe('4')
  await row(stock).getByText('Running', { exact: true }).waitFor()
  await press('Clear selection')
  await page.setViewportSize({ width: 390, height: 844 })
  await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Alerts' }).waitFor()
  await fits(page)
  await page.setViewportSize({ width: plain.width, height: 900 })

  // The resumed run does not count the rows of the first one again. A job's runs may lie in two weeks.
  await row(stock).getByRole('switch').click()
  await press('Pause job')
  await row(stock).getByText('Paused', { exact: true }).waitFor()
  await page.getByRole('link', { name: 'SQL', exact: true }).click()
  await press('Saved')
  await press('How many rows did each job write per week?')
  const result = page.getByRole('grid', { name: 'Result' })
  const volume = async (job: string) => {
    // A new run cancels the one before, so each must get its answer.
    const editor = page.getByRole('textbox', { name: 'SQL query' })
    await Promise.all([page.waitForResponse('**/api/v1/sql'), editor.press('Control+Enter')])
    const weeks = await result.getByRole('row').filter({ hasText: job }).allInnerTexts()
    return String(weeks.reduce((sum, week) => sum + Number(/\d+\s*$/.exec(week)?.[0]), 0))
  }
  await expect.poll(() => volume(stock), { interval: 500 }).toBe(warehouse.psql('SELECT count(*) FROM stock'))
  await expect.poll(() => volume(orders), { interval: 500 }).toBe(warehouse.psql('SELECT count(*) FROM orders'))

  await page.getByRole('link', { name: 'Tables', exact: true }).click()
  await page.getByRole('heading', { level: 1, name: 'Tables' }).waitFor()
  await page.getByRole('combobox', { name: 'Connection' }).selectOption(lake.name)
  const inLake = page.locator('.lineage-system', { hasText: lake.name })
  await page.getByRole('row').filter({ has: inLake }).getByRole('link', { name: 'public.items' }).click()
  await page.getByRole('group', { name: 'Written by' }).getByRole('link', { name: items }).getByText(shop.name).waitFor()
  await isAccessible(page)

  // Undoing a pause leaves the job that was paused before it, also after a reload.
  await visit(page, '/jobs')
  await page.getByRole('combobox', { name: 'Connection' }).selectOption({ label: `Writes to ${warehouse.name}` })
  await expect.poll(names).toEqual([orders, stock])
  await page.getByRole('checkbox', { name: 'Select all jobs' }).check()
  await press('Pause…')
  await press('Pause job')
  await notice(`1 job paused. Skipped, already paused: ${stock}.`)
  await page.reload()
  await page.getByRole('button', { name: 'Undo pause…' }).first().click()
  await press('Resume job')
  await notice('1 job resumed.')
  await row(orders).getByText('Paused', { exact: true }).waitFor({ state: 'hidden' })
  await row(stock).getByText('Paused', { exact: true }).waitFor()

  // The first answer to the deletion is lost.
  await page.getByRole('checkbox', { name: 'Select all jobs' }).check()
  await press('Delete…')
  await page.getByRole('dialog', { name: 'Delete 2 jobs?' }).getByText(`Replication slot ${shop.name}`).waitFor()
  await isAccessible(page)
  expect(errors).toEqual([])
  await page.route('**/saved-job-actions', route => route.fetch().then(() => route.abort()), { times: 1 })
  await press('Delete 2 jobs')
  await notice('2 jobs deleted.')
  await expect.poll(() => shop.query(`SELECT count(*) FROM pg_replication_slots WHERE slot_name = '${shop.name}'`)).toBe('0')
})
