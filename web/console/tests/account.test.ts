import { expect, test } from 'vitest'

import { useBrowser, visit } from './browser'

const open = useBrowser()

test("the account's menu opens at the first key, and returns the focus to its button", async () => {
  const { page, errors } = await open()
  await visit(page, '/overview')
  const button = page.getByRole('button', { name: /^Account: / })
  for (const key of ['Enter', 'Space']) {
    await button.press(key)
    await page.locator('[role=menu]:focus-within').waitFor()
    expect(await button.getAttribute('aria-expanded')).toBe('true')
    await page.keyboard.press('ArrowDown')
    await page.getByRole('menuitem').first().and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('menu').waitFor({ state: 'detached' })
    await button.and(page.locator(':focus')).waitFor()
  }
  expect(errors).toEqual([])
})

test("the page stays if the account's menu cannot be loaded", async () => {
  const { page } = await open()
  await page.route('**/assets/AccountMenu-*', route => route.fulfill({ status: 404 }))
  await visit(page, '/overview')
  await page.getByRole('button', { name: /^Account: / }).click()
  await page.getByText('Reload the page to use the new version.').waitFor()
  expect(await page.getByRole('navigation', { name: 'Pages' }).isVisible()).toBe(true)
})
