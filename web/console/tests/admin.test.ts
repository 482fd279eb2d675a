import { readFileSync } from 'node:fs'

import { expect, test } from 'vitest'

import { plain, settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, worksByKeyboard } from './checks'

const open = useBrowser()

test('an admin adds a user, who sets a password with the link and signs in', async () => {
  const { page, errors } = await open()
  await visit(page, '/admin')
  await page.getByRole('button', { name: 'Add user' }).click()
  await isAccessible(page)
  await page.keyboard.type('ben')
  await page.getByLabel('Role', { exact: true }).selectOption('analyst')
  await page.getByLabel('Username').press('Enter')
  const link = await page.getByRole('status').locator('code', { hasText: '/console/setup?token=' }).innerText()
  await isAccessible(page)

  const { page: other } = await open(plain, { signedIn: false })
  await other.goto(link)
  await other.getByRole('heading', { name: /^Welcome to/ }).waitFor()
  await settled(other)
  await isAccessible(other)
  await fits(other)
  await worksByKeyboard(other)
  await other.getByLabel('Password', { exact: true }).fill('seven unrelated tunnels')
  await other.keyboard.press('Tab')
  await other.keyboard.type('seven unrelated tunnels')
  await other.keyboard.press('Enter')
  await other.getByRole('button', { name: 'Account: ben' }).waitFor()
  expect(await other.getByRole('link', { name: 'Admin' }).count(), 'links to a page for admins').toBe(0)

  await page.getByLabel('Role of ben').selectOption('viewer')
  await page.getByRole('button', { name: 'Remove… ben' }).click()
  await isAccessible(page)
  await page.keyboard.press('Tab') // "Keep ben" has the focus
  await page.keyboard.press('Enter')
  await page.getByRole('cell', { name: 'ben', exact: true }).waitFor({ state: 'detached' })
  await other.reload()
  await other.getByLabel('Username').waitFor()
  expect(errors).toEqual([])
})

variation('a new link revokes the tokens of a user on request', async () => {
  const { page, errors } = await open()
  const { page: other } = await open(plain, { signedIn: false })
  const post = (from: typeof page, path: string, body: object) =>
    from.evaluate(
      async ({ path, body }) => {
        const answer = await fetch(`/api/v1${path}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) })
        return (await answer.json()) as { path: string }
      },
      { path, body },
    )
  await visit(page, '/admin')
  const link = new URL((await post(page, '/users', { name: 'tom', role: 'viewer' })).path, page.url())
  await other.goto(link.href)
  await post(other, '/setup', { token: link.searchParams.get('token'), password: 'seven unrelated tunnels' })
  await post(other, '/tokens', { name: 'etl', role: 'viewer', days: 30 })

  await page.reload()
  await page.getByRole('button', { name: 'New link tom' }).click()
  await page.getByLabel('Also revoke 1 API token').check()
  await settled(page)
  await isAccessible(page)
  await page.getByRole('button', { name: 'Create link' }).click()
  await page.getByRole('status').locator('code', { hasText: '/console/setup?token=' }).waitFor()
  await page.getByRole('row', { name: /^tom/ }).getByRole('cell', { name: 'No password yet', exact: true }).waitFor()
  expect(errors).toEqual([])
})

variation('the dialogs of nodes say what happens, in both languages and themes', async () => {
  for (const [language, theme] of [
    ['en', 'light'],
    ['zh', 'dark'],
  ] as const) {
    const { page, errors } = await open({ language, theme, width: language === 'zh' ? 390 : 1440 })
    const en = language === 'en'
    const check = async (button: string) => {
      const opener = page.getByRole('button', { name: button })
      await opener.click()
      await page.getByRole('dialog').waitFor()
      await settled(page)
      await isAccessible(page)
      await fits(page)
      await page.keyboard.press('Escape')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      await opener.and(page.locator(':focus')).waitFor()
    }
    await visit(page, '/nodes')
    await check(en ? 'Add node' : '添加节点')
    const master = page
      .getByRole('row')
      .filter({ hasText: en ? 'Master' : '主节点' })
      .getByRole('link')
      .first()
    await master.click()
    await check(en ? 'Transfer leadership…' : '切换主节点…')
    await check(en ? 'Drain…' : '迁出任务…')
    expect(errors).toEqual([])
  }
})

test('events are exported as they are filtered, and open in SQL', async () => {
  const { page, errors } = await open()
  await visit(page, '/events?type=access&since=all')
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Export events' }).click()])
  const [head, ...rows] = readFileSync(await file.path(), 'utf8')
    .trim()
    .split('\n')
  expect(head).toContain('event_at,event_type,severity,event,actor')
  expect(rows.length).toBeGreaterThan(0)
  const ofUsers = 'signed_in|sign_in_|user_|token_|link_|role_|password_|query_|connection_|alert_'
  const ofSavedJobs = 'schedule_|rejected_|backfill_|cleanup_|cursors_|difference_|schema_change_|job_(saved|paused|resumed|removed)'
  const withoutRun = new RegExp(`^\\d{4}-[^,]+Z,(${ofUsers}|${ofSavedJobs})`)
  expect(rows.filter(row => !withoutRun.test(row))).toEqual([])
  await page.getByRole('link', { name: 'Open in SQL' }).click()
  await page.getByText('job_previewed').first().waitFor()
  expect(errors).toEqual([])
})
