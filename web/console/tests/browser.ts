import { join, resolve } from 'node:path'

import { type Browser, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, inject, onTestFailed, onTestFinished, test } from 'vitest'

import { cancel, submit } from './cluster'

/** How a page is looked at. */
export interface Look {
  language: 'en' | 'zh'
  theme: 'light' | 'dark'
  width: number
}

const widths = [1440, 390, 1000]

/** What most tests look at. */
export const plain: Look = { language: 'en', theme: 'light', width: 1440 }

const all: Look[] = (['en', 'zh'] as const).flatMap(language =>
  (['light', 'dark'] as const).flatMap(theme => widths.map(width => ({ language, theme, width }))),
)

/** The looks of the nth page: all of them in a soak test, else one, which differs from that of its neighbors. */
export function looksOf(n: number): Look[] {
  if (process.env.SEIKAN_SOAK) return all
  return [{ language: n % 2 ? 'zh' : 'en', theme: n % 4 > 1 ? 'dark' : 'light', width: widths[n % 3]! }]
}

/** Whether the variations run too. */
export const isReleaseCheck = Boolean(process.env.SEIKAN_RELEASE_CHECK || process.env.SEIKAN_SOAK)

/** Declares a test that runs only in a release check or a soak test. */
export const variation = test.runIf(isReleaseCheck)

/** The usual cases of a test, and in a release check or a soak test also more, such as another language or width. */
export function plus<T>(usual: T[], ...more: T[]): T[] {
  return isReleaseCheck ? [...usual, ...more] : usual
}

const screenshots = resolve(import.meta.dirname, '../../../build/browser')

/** A window of the browser with one page. */
export interface Window {
  page: Page
  /** What its scripts failed with, and what the page's security policy has blocked. */
  errors: string[]
}

/** Starts a browser for the tests of a file. The returned function opens a window in which an admin is signed in. */
export function useBrowser() {
  let browser: Browser
  beforeAll(async () => {
    browser = await chromium.launch({
      executablePath: process.env.CHROMIUM,
      chromiumSandbox: process.getuid?.() !== 0, // root has none
      args: ['--disable-dev-shm-usage', '--disable-gpu', '--disable-software-rasterizer'], // an emulated GPU is slower than none
    })
  })
  const closeWindows = async () => {
    for (const context of browser.contexts()) {
      for (const page of context.pages()) await page.unrouteAll({ behavior: 'ignoreErrors' }) // a request may be under way
      await context.close()
    }
  }
  beforeEach(closeWindows) // open pages follow the cluster, which takes CPU time
  afterAll(async () => {
    await closeWindows()
    await browser.close()
  })

  return async (look: Look = plain, { signedIn = true } = {}): Promise<Window> => {
    const context = await browser.newContext({
      viewport: { width: look.width, height: look.width < 640 ? 844 : 900 },
      locale: look.language === 'zh' ? 'zh-CN' : 'en-US',
      colorScheme: look.theme,
      reducedMotion: 'reduce',
    })
    if (signedIn) await context.addCookies([{ ...inject('session'), url: inject('cluster').url }])
    const page = await context.newPage()
    page.setDefaultTimeout(60_000)
    onTestFailed(async ({ task }) => {
      const path = join(screenshots, `${task.name.replace(/[^\w-]+/g, '-').slice(0, 100)}.png`)
      await page.screenshot({ path }).then(
        () => console.error(`screenshot: ${path}`),
        () => undefined, // the page is closed
      )
    })
    const errors: string[] = []
    page.on('pageerror', error => errors.push(String(error)))
    page.on('console', message => {
      // The console shows itself what a node could not answer.
      if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) errors.push(message.text())
    })
    return { page, errors }
  }
}

/** Submits a job that is canceled when the test ends: the tests after it need the cores. */
export async function run(job: string): Promise<string> {
  const id = await submit(inject('cluster'), job)
  onTestFinished(() => cancel(inject('cluster'), id))
  return id
}

/** Opens a page of the console and waits until its data is there. */
export async function visit(page: Page, path: string) {
  await page.goto(inject('cluster').url + path)
  await settled(page)
}

/** Waits until the page has loaded its data. */
export async function settled(page: Page) {
  await page.locator('h1').first().waitFor()
  await expect.poll(() => page.locator('.bone, [aria-busy="true"]').count(), { message: `parts of ${page.url()} that are still loading` }).toBe(0)
}

/** Replaces the editor's job file through Open file. fill() may lose its selection to the editor, and then appends. */
export async function replaceJobFile(page: Page, text: string) {
  const lines = page.locator('.cm-line')
  await lines.first().waitFor()
  await page.locator('input[type=file]').setInputFiles({ name: 'job.conf', mimeType: 'text/plain', buffer: Buffer.from(text) })
  await expect.poll(() => lines.allTextContents()).toEqual(text.split('\n'))
}
