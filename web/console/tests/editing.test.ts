import type { Page } from 'playwright-core'
import { expect, inject, onTestFinished, test } from 'vitest'

import type { JobDetails, Plugin, PluginOption } from '../src/api/client'
import { begin } from '../src/submit/begin'
import { withoutSecrets } from '../src/submit/secrets'
import { run, useBrowser, variation, visit } from './browser'
import { isAccessible } from './checks'
import { cancel } from './cluster'
import { talkative } from './jobs'

const open = useBrowser()
const cluster = inject('cluster')
const origin = new URL(cluster.url).origin

const file = (page: Page) => page.getByRole('textbox', { name: 'Job file' })
const stored = (page: Page) => page.evaluate(() => JSON.stringify([localStorage, sessionStorage]))

async function get<T>(path: string): Promise<T> {
  const { name, value } = inject('session')
  return (await (await fetch(`${origin}/api/v1${path}`, { headers: { Cookie: `${name}=${value}` } })).json()) as T
}

test('every sensitive option is left out of drafts', async () => {
  const texts = (plugin: string, options: readonly PluginOption[]): string[] =>
    options.flatMap(o => [
      ...(o.sensitive ? [o.key, ...(o.aliases ?? [])].map(key => `${plugin} { ${key} = ${o.type === 'map' ? '{ a = "hunter2" }' : '"hunter2"'} }`) : []),
      ...texts(plugin, o.options ?? []),
    ])
  const all = (await get<Plugin[]>('/plugins')).flatMap(p => texts(p.name, p.options))
  expect(all.length).toBeGreaterThan(10)
  expect(all.filter(text => withoutSecrets(text).includes('hunter2'))).toEqual([])
})

test('no connector begins with the values of its example', async () => {
  const plugins = await get<Plugin[]>('/plugins')
  for (const { kind, name } of plugins.filter(p => p.supported && (p.kind === 'source' || p.kind === 'sink'))) {
    const text = begin(plugins, { [kind]: name })?.replace('    generate_sink_sql = true\n', '')
    expect(text).toContain(`${kind} {\n  ${name} {\n  }\n}`)
  }
})

test('a password in the editor is used, but neither shown nor kept', async () => {
  const { page, errors } = await open()
  const secret = 'seven-quiet-bridges'
  const write = async () => {
    await file(page).focus()
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(`source { FakeSource { schema { fields { id = bigint } } } }
sink { Jdbc { url = "jdbc:sqlite:${cluster.dir}/typed.db", password = "${secret}", generate_sink_sql = true } }
`)
  }
  await visit(page, '/submit?sink=Jdbc#form') // an address of release 0.3.0
  await file(page).getByText('generate_sink_sql').first().waitFor()
  expect(await page.getByRole('tab').allInnerTexts()).toEqual(['Plan', 'Variables'])
  await write()
  await file(page).getByText('••••••').waitFor()
  await expect.poll(() => stored(page)).toContain('password')
  expect((await file(page).innerText()) + (await stored(page))).not.toContain(secret)

  await page.reload()
  await page.getByRole('region', { name: 'Problems' }).getByText('option "password" has a placeholder in place of a secret').waitFor()
  expect(await page.getByRole('button', { name: 'Submit job' }).getAttribute('aria-disabled')).toBe('true')
  await write()
  await page.getByText(/Fix line/).waitFor({ state: 'hidden' })
  for (const [name, path] of [
    ['Preview 10 rows', '/editor/preview'],
    ['Submit job', '/jobs'],
  ]) {
    const answered = page.waitForResponse(r => r.request().method() === 'POST' && r.url().endsWith(path!))
    await page.getByRole('button', { name }).click()
    const answer = await answered
    expect([answer.status(), answer.request().postData()?.includes(secret)], name).toEqual([200, true])
  }
  expect(errors).toEqual([])
})

test('drafts of earlier versions are cleaned before anybody signs in', async () => {
  const { page } = await open(undefined, { signedIn: false })
  await visit(page, '/login')
  await page.evaluate(() =>
    localStorage.setItem('draft:ben:a', JSON.stringify({ at: 1, stamp: 'a', text: 'user = ben, password = "hunter2"', format: 'hocon', variables: {} })),
  )
  await visit(page, '/login')
  expect(await stored(page)).toMatch(/user = ben, password = \W+re-enter/)
})

variation('an edited job resumes from its savepoint, and starts over only after a confirmation', async () => {
  const { page, errors } = await open()
  const id = await run(talkative.replace('talkative', 'edited'))
  const job = () => get<JobDetails>(`/jobs/${id}`)
  const stopAndEdit = async () => {
    await expect.poll(async () => (await job()).status).toBe('RUNNING')
    await fetch(`${origin}/stop-job`, { method: 'POST', body: JSON.stringify({ jobId: id, isStopWithSavePoint: true }) })
    await expect.poll(async () => (await job()).state).toBe('savepoint')
    await visit(page, `/jobs/${id}#runs`)
    await page.getByRole('link', { name: 'Edit and run' }).click()
    await file(page).focus()
    await page.keyboard.insertText('\n# changed')
    await page.getByRole('button', { name: 'Submit job' }).click()
    await page
      .getByRole('dialog', { name: 'Resume edited with this file?' })
      .getByText(/resumes from savepoint/)
      .waitFor()
  }
  await stopAndEdit()
  await isAccessible(page)
  await page.keyboard.press('Enter')
  await page.waitForURL(new RegExp(`/jobs/${id}$`))
  await expect.poll(async () => (await job()).restored_from).toBeTruthy()
  expect((await get<{ text: string }>(`/jobs/${id}/config`)).text).toContain('# changed')

  await stopAndEdit()
  await page.getByRole('button', { name: 'Start over…' }).click()
  const question = page.getByRole('dialog', { name: 'Start edited over?' })
  await question.getByText('A new job starts without the position of this one.').waitFor()
  await question.getByRole('button', { name: 'Start over' }).click()
  await page.waitForURL(/\/jobs\/\d+$/)
  const started = page.url().split('/').at(-1)!
  onTestFinished(() => cancel(cluster, started))
  expect(started).not.toBe(id)
  expect(errors).toEqual([])
})
