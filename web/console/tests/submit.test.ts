import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'

import type { Page } from 'playwright-core'
import { expect, inject, test } from 'vitest'

import { plain, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'
import { program } from './cluster'
import { markup } from './jobs'
import type { Plugin, PluginOption } from '../src/api/client'
import { complete } from '../src/submit/complete'
import { completeSQL } from '../src/submit/completeSQL'
import { starters } from '../src/submit/draft'

const open = useBrowser()
const cluster = inject('cluster')

const file = (page: Page) => page.getByRole('textbox', { name: 'Job file' })

/** Types a job file instead of the one that is there. */
async function write(page: Page, text: string) {
  await file(page).focus()
  await page.keyboard.press('Control+a')
  await page.keyboard.insertText(text)
}

const job = (name: string, sink: string) => `env {
  job.name = ${JSON.stringify(name)}
  job.mode = "BATCH"
}
source {
  FakeSource {
    row.num = 7
    schema { table = "shop.returns", fields { id = bigint, "原因" = string } }
  }
}
sink {
  ${sink}
}
`

test('the files to begin with are valid', () => {
  for (const [format, text] of Object.entries(starters)) {
    const path = `${cluster.dir}/starter.${format}`
    writeFileSync(path, text)
    expect(execFileSync(program, ['check', path], { encoding: 'utf8' })).toContain('is valid')
  }
})

test('a job is written, fixed, tried and submitted by keyboard alone', async () => {
  const { page, errors } = await open()
  const folder = `${cluster.dir}/submitted`
  await visit(page, '/submit')
  await write(page, job('returns-to-file', `LocalFil { path = "${folder}", file_format_type = "csv" }`))

  // The mistake is shown at its place, and the button corrects it.
  await page.getByText('Fix line 12 to submit').waitFor()
  await page.locator('.cm-line.bad .here', { hasText: /^LocalFil$/ }).waitFor()
  expect(await page.getByRole('button', { name: 'Submit job' }).getAttribute('aria-disabled')).toBe('true')
  await isAccessible(page)
  await page.getByRole('button', { name: 'Change to LocalFile' }).press('Enter')
  await page.getByText('Fix line 12 to submit').waitFor({ state: 'hidden' })
  expect(await page.getByRole('region', { name: 'Problems' }).count()).toBe(0)
  expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe('returns-to-file')

  await page.getByRole('button', { name: 'Preview 10 rows' }).press('Enter')
  const rows = page.getByRole('region', { name: 'First rows' }).getByRole('row')
  await rows.nth(7).waitFor()
  expect(await rows.count()).toBe(8) // with the head
  await rows.first().getByText('原因').waitFor()
  expect(existsSync(folder)).toBe(false)

  await page.getByRole('button', { name: 'Show plan' }).press('Enter')
  await page.getByRole('heading', { name: 'Exactly-once delivery' }).waitFor()
  await page.getByText('Deletes no data').waitFor()
  await isAccessible(page)
  await fits(page)

  await file(page).focus()
  await page.keyboard.press('Control+Enter')
  await page.waitForURL(/\/jobs\/\d+$/)
  await page.getByRole('heading', { name: 'returns-to-file' }).waitFor()
  await expect.poll(() => existsSync(folder) && readdirSync(folder).length).toBeTruthy()

  // The page asks before a job deletes what is there.
  await page.goBack()
  await file(page).waitFor()
  await write(page, job('returns-to-file', `LocalFile { path = "${folder}", file_format_type = "csv", data_save_mode = "DROP_DATA" }`))
  await page.keyboard.press('Control+Enter')
  const question = page.getByRole('dialog', { name: 'Submit and delete data?' })
  await question.getByText(folder).waitFor()
  await isAccessible(page)
  await question.getByRole('button', { name: 'Keep data' }).press('Enter')
  await question.waitFor({ state: 'hidden' })
  expect(page.url()).toMatch(/\/submit$/)
  expect(errors).toEqual([])
})

variation('files are opened, and variables filled in', async () => {
  const { page, errors } = await open({ ...plain, language: 'zh', theme: 'dark', width: 390 })
  await visit(page, '/submit')
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByRole('button', { name: '打开文件' }).click()])
  await chooser.setFiles({ name: 'returns.conf', mimeType: 'text/plain', buffer: Buffer.from(job(markup, 'Console { log.print.delay.ms = "${wait}" }')) })
  await page.getByRole('heading', { level: 1, name: markup }).waitFor()
  await page.getByText('修正第 12 行后才能提交').waitFor()
  await page.getByRole('tab', { name: /变量/ }).click()
  await page.getByLabel('wait').fill('1')
  await page.getByText('修正第 12 行后才能提交').waitFor({ state: 'hidden' })
  await readsWell(page)
  await fits(page)
  await isAccessible(page)
  await worksByKeyboard(page)
  expect(errors).toEqual([])
})

variation('a template is filled in', async () => {
  const { page, errors } = await open()
  await visit(page, '/submit')
  await page.getByRole('button', { name: 'Templates' }).press('Enter')
  await page.getByRole('menuitem', { name: 'CSV files to a table' }).waitFor()
  await isAccessible(page)
  await page.getByRole('menuitem', { name: 'CSV files to a table' }).press('Enter')
  await page.getByRole('heading', { level: 1, name: 'csv-to-table' }).waitFor()
  await page.getByRole('link', { name: 'Enter value' }).first().press('Enter')
  await page.getByLabel('folder').fill(cluster.dir)
  await page.getByLabel('database').fill(`${cluster.dir}/shop.db`)
  await page.getByText(/Fix line/).waitFor({ state: 'hidden' })
  expect(errors).toEqual([])
})

variation('what was typed survives a closed tab, but not its secrets', async () => {
  const { page, errors } = await open()
  const secret = 'seven-quiet-bridges'
  await visit(page, '/submit')
  await write(page, job('half-written', 'Jdbc { url = "jdbc:sqlite:${file}", password = "${password}", generate_sink_sql = true, table = returns }'))
  await page.getByRole('tab', { name: /Variables/ }).click()
  await page.getByLabel('file', { exact: true }).fill('returns.db')
  await page.getByLabel('password', { exact: true }).fill(secret)
  await page.getByText(/Fix line/).waitFor({ state: 'hidden' })
  await expect.poll(() => page.evaluate(() => JSON.stringify(localStorage))).toContain('returns.db')
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain(secret)

  const other = await page.context().newPage()
  await page.close()
  await visit(other, '/submit')
  await other.getByText(/Restored your draft from/).waitFor()
  await other.getByRole('heading', { level: 1, name: 'half-written' }).waitFor()
  await isAccessible(other)
  await other.getByRole('button', { name: 'Discard' }).press('Enter')
  await other.getByRole('heading', { level: 1, name: 'first-job' }).waitFor()
  await visit(other, '/submit')
  await other.getByRole('heading', { level: 1, name: 'first-job' }).waitFor()
  expect(await other.getByText(/Restored your draft from/).count()).toBe(0)
  expect(errors).toEqual([])
})

variation('options are completed', async () => {
  const { page } = await open()
  const loaded = page.waitForResponse(/\/api\/v1\/plugins$/)
  await visit(page, '/submit')
  await loaded
  await write(page, 'source {\n  Fake')
  await page.keyboard.type('S')
  await page.getByRole('option', { name: 'FakeSource' }).waitFor()
  await page.keyboard.press('Enter')
  await page.keyboard.type(' { row.nu')
  await page.getByRole('option', { name: 'row.num' }).waitFor()
  await isAccessible(page)
  await page.keyboard.press('Tab')
  expect(await file(page).innerText()).toContain('FakeSource { row.num = ')
})

variation('the file of a job is edited and run again', async () => {
  const { page, errors } = await open()
  await visit(page, `/jobs/${inject('jobs').returns}#runs`)
  await page.getByRole('link', { name: 'Edit and run' }).press('Enter')
  await page.getByRole('heading', { level: 1, name: 'returns-export' }).waitFor()
  await file(page).focus()
  await page.keyboard.press('Control+Enter')
  await page.waitForURL(/\/jobs\/\d+$/)

  // Somebody else has started it meanwhile, which the page of the first job did not know.
  await page.goBack()
  await file(page).focus()
  await page.keyboard.press('Control+Enter')
  const question = page.getByRole('dialog', { name: 'This job was started again' })
  await question.getByRole('link', { name: 'Show what changed' }).waitFor()
  await isAccessible(page)
  await question.getByRole('button', { name: 'Submit anyway' }).press('Enter')
  await page.waitForURL(/\/jobs\/\d+$/)
  expect(errors).toEqual([])
})

variation('analysts learn which role they need', async () => {
  const [name, password] = ['ines', 'eight unrelated tunnels']
  execFileSync(program, ['user', 'add', name, '--role', 'analyst'], { input: `${password}\n`, env: { ...process.env, SEATUNNEL_HOME: cluster.nodes[0]?.home } })
  const { page } = await open(plain, { signedIn: false })
  await page.goto(`${cluster.url}/submit`)
  await page.getByLabel('Username').fill(name)
  await page.getByLabel('Password').fill(password)
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'Requires the operator role' }).waitFor()
  await isAccessible(page)
  await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Jobs' }).click()
  await page.getByRole('button', { name: 'New job', disabled: true }).waitFor()
})

test('completion knows every option of every plugin', async () => {
  const { name, value } = inject('session')
  const answer = await fetch(`${new URL(cluster.url).origin}/api/v1/plugins`, { headers: { Cookie: `${name}=${value}` } })
  const plugins = ((await answer.json()) as Plugin[]).filter(p => p.supported)
  const missing: string[] = []
  let found = 0
  /** Looks for the options at the end of two files that are open there. */
  const look = (options: readonly PluginOption[], path: string, hocon: string, json: string) => {
    const offered = [complete(hocon, hocon.length, plugins, false), complete(`${json}"`, json.length + 1, plugins, true)].map(
      offer => new Set(offer?.options.map(o => o.label)),
    )
    for (const o of options) {
      if (offered.every(labels => labels.has(o.key))) found++
      else missing.push(`${path} ${o.key}`)
      const [open, begin] = /list/i.test(o.type) ? ['[{ ', '= '] : ['{ ', '']
      if (o.options?.length) look(o.options, `${path} ${o.key}`, `${hocon}${o.key} ${begin}${open}`, `${json}"${o.key}": ${open}`)
    }
  }
  for (const { kind, name, options } of plugins) {
    if (kind === 'env') look(options, kind, 'env { ', '{"env": {')
    else look(options, `${kind} ${name}`, `${kind} { ${name} { `, `{"${kind}": [{"plugin_name": "${name}", `)
    if (kind !== 'source' && kind !== 'sink') continue
    const sql = `CREATE TABLE a WITH ('connector' = '${name}', 'type' = '${kind}', '`
    const offered = completeSQL(sql, sql.length, plugins, [])?.options.map(o => o.label)
    missing.push(...options.filter(o => !offered?.includes(o.key)).map(o => `SQL ${kind} ${name} ${o.key}`))
  }
  expect(missing).toEqual([])
  expect(found).toBeGreaterThan(200)
})
