import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

import type { Page } from 'playwright-core'
import { expect, inject, test } from 'vitest'

import { plain, settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible } from './checks'
import { program } from './cluster'
import { markup } from './jobs'

const open = useBrowser()
const cluster = inject('cluster')

/** Types a query instead of the one that is there, and runs it. */
async function ask(page: Page, sql: string) {
  await page.getByRole('textbox', { name: 'SQL query' }).focus()
  await page.keyboard.press('Control+a')
  await page.keyboard.insertText(sql)
  await page.keyboard.press('Control+Enter')
}

const cells = (page: Page) => page.getByRole('grid', { name: 'Result' }).getByRole('gridcell')

test('a question is asked, changed and shared by keyboard alone', async () => {
  const { page, errors } = await open()
  await visit(page, '/overview')
  await page.keyboard.press('g')
  await page.keyboard.press('q')
  await page.getByRole('button', { name: 'Saved', exact: true }).press('Enter')
  await page.getByRole('button', { name: 'Which tables received the most rows this week?' }).press('Enter')
  await cells(page)
    .getByText(/\/returns$/)
    .waitFor()
  await page.getByRole('button', { name: 'Both' }).press('Enter')
  await page.getByRole('list', { name: 'rows_written by table_name' }).waitFor() // the chart

  // Completion knows the views and their columns.
  const query = page.getByRole('textbox', { name: 'SQL query' })
  await query.focus()
  await page.keyboard.press('Control+a')
  await page.keyboard.type('SELECT job_name, error_c')
  await page.keyboard.press('Escape')
  await page.keyboard.type(' FROM job_r')
  await page.getByRole('option', { name: 'job_runs' }).waitFor()
  await page.keyboard.press('Tab')
  for (let i = 0; i < ' FROM job_runs'.length; i++) await page.keyboard.press('ArrowLeft')
  await page.keyboard.type('o')
  await page.getByRole('option', { name: 'error_code' }).waitFor()
  await page.keyboard.press('Enter')
  expect(await query.innerText()).toBe('SELECT job_name, error_code FROM job_runs')
  await page.keyboard.press('Control+Enter')
  await cells(page).getByText(markup).waitFor() // the name of a job

  // The arrow keys select cells, and Tab leaves the editor.
  await page.keyboard.press('Tab')
  expect(await query.evaluate(e => e === document.activeElement)).toBe(false)
  await page.getByRole('grid', { name: 'Result' }).focus()
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('Shift+ArrowRight')
  expect(await page.locator('[aria-selected="true"]').count()).toBe(2)

  // The address opens the same query for a colleague, who decides whether to run it.
  const { page: other } = await open()
  const asked: string[] = []
  other.on('request', request => request.method() === 'POST' && asked.push(request.url()))
  await other.goto(page.url())
  await settled(other)
  expect(await other.getByRole('textbox', { name: 'SQL query' }).innerText()).toBe('SELECT job_name, error_code FROM job_runs')
  await other.getByText('No result yet').waitFor()
  expect(asked).toEqual([])
  expect(errors).toEqual([])
})

variation('an error is shown at its place, and a result becomes a chart, a file and a saved query', async () => {
  const { page, errors } = await open({ ...plain, theme: 'dark' })
  await visit(page, '/sql')
  await ask(page, "-- 作业 by hour\nSELECT hour, 'node-' || n AS node,\n  hours * n AS tasks\nFROM generate_series(1, 3) h(hour), generate_series(1, 2) s(n)")
  await page.getByRole('alert').getByText('Line 3, column 3').waitFor()
  await page.locator('.cm-line.bad .here', { hasText: /^hours$/ }).waitFor()
  await page.getByRole('button', { name: 'Show in query' }).press('Enter')
  for (let i = 0; i < 'hour'.length; i++) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('Delete')
  await page.keyboard.press('Control+Enter')
  await page.getByRole('button', { name: 'Both' }).press('Enter')
  await page.getByRole('img', { name: /tasks by hour and node\. node-2: now 6/ }).waitFor()
  await isAccessible(page)

  await page.getByRole('button', { name: 'Export' }).click()
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('menuitem', { name: 'CSV' }).click()])
  expect(file.suggestedFilename()).toBe('作业-by-hour.csv')
  expect(
    readFileSync(await file.path(), 'utf8')
      .replace('\ufeff', '')
      .split(/\r?\n/)
      .slice(0, 2),
  ).toEqual(['hour,node,tasks', '1,node-1,1'])

  await page.getByRole('button', { name: 'Query plan' }).click()
  await page.locator('.plan li').first().waitFor()

  await page.getByRole('button', { name: 'Save query' }).click()
  await page.getByRole('dialog').getByLabel('Name').press('Enter')
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
  await page.getByRole('group', { name: 'Show' }).getByRole('button', { name: 'Saved', exact: true }).click()
  await page.getByRole('button', { name: '作业 by hour', exact: true }).waitFor()
  await page.getByRole('button', { name: 'SQLite' }).click()
  await page.getByRole('button', { name: '作业 by hour', exact: true }).click()
  await page.getByRole('button', { name: 'PostgreSQL', pressed: true }).waitFor()
  await isAccessible(page)
  await page.getByRole('button', { name: 'Delete 作业 by hour' }).click()
  await page.getByRole('button', { name: 'Delete query' }).click()
  await page.getByText('None yet').waitFor()
  expect(errors).toEqual([])
})

test('an earlier link keeps the dialect of SQLite, which refuses to subtract times', async () => {
  const { page } = await open()
  await visit(page, '/sql#q=SELECT+snapshot_at+-+snapshot_at+FROM+schema_info')
  await page.getByRole('button', { name: 'Run query' }).click()
  await page.getByRole('alert').getByText('cannot be subtracted').waitFor()
  await page.getByRole('button', { name: 'PostgreSQL' }).click()
  await page.getByRole('button', { name: 'Run query' }).click()
  await cells(page).getByText('00:00:00').waitFor()
  await page.goto(`${cluster.url}/sql#q=SELECT+1`)
  await page.getByRole('button', { name: 'SQLite', pressed: true }).waitFor()
})

variation('a long result scrolls and says that it was cut off, and a long query can be canceled', async () => {
  const { page } = await open({ ...plain, width: 390 })
  await visit(page, '/sql')
  await ask(page, 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n')
  await page.getByRole('button', { name: 'Cancel query' }).click()
  await ask(page, 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 10001) SELECT i, NULL AS missing FROM n')
  await page.getByText('Only the first 10,000 rows are shown').waitFor()
  await page.getByRole('grid', { name: 'Result' }).focus()
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('Control+End')
  await cells(page).getByText('10,000', { exact: true }).waitFor()
  expect(await cells(page).count()).toBeLessThan(300)
  await fits(page)
  await isAccessible(page)
})

variation('viewers learn which role they need', async () => {
  const [name, password] = ['vera', 'seven unrelated tunnels']
  execFileSync(program, ['user', 'add', name, '--role', 'viewer'], { input: `${password}\n`, env: { ...process.env, SEATUNNEL_HOME: cluster.nodes[0]?.home } })
  const { page } = await open(plain, { signedIn: false })
  await page.goto(`${cluster.url}/sql`)
  await page.getByLabel('Username').fill(name)
  await page.getByLabel('Password').fill(password)
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'Requires the analyst role' }).waitFor()
  expect(await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'SQL' }).count()).toBe(0)
})
