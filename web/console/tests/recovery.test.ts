import { type ChildProcess, execFileSync } from 'node:child_process'
import { createServer, connect, type Socket } from 'node:net'

import type { Route } from 'playwright-core'
import { afterAll, expect, inject, test } from 'vitest'

import { settled, useBrowser, visit } from './browser'
import { fits, isAccessible } from './checks'
import { end, program, start } from './cluster'
import { freePorts } from './ports'

const open = useBrowser()
const cluster = inject('cluster')
let restarted: ChildProcess | undefined
afterAll(() => restarted && end(restarted))

test('an open page recovers after the master was killed, shows the node that is offline, and a page of that node offers the others', async () => {
  const { page } = await open()
  await visit(page, '/nodes')
  await page.getByRole('heading', { name: '3 nodes online' }).waitFor()
  await expect.poll(() => page.getByText(/^share \d+\.\d$/).count()).toBe(3)
  const master = page.locator('tr', { hasText: 'Master' }).locator('.name')
  const { addr: serving = '', home = '' } = cluster.nodes[0] ?? {}
  // An election may have made the node master that serves the console to all tests.
  if ((await master.innerText()) === serving) execFileSync(program, ['cluster', 'transfer', '--at', serving], { env: { ...process.env, SEATUNNEL_HOME: home } })
  const name = await master.filter({ hasNotText: serving }).innerText()
  const node = cluster.nodes.find(n => n.addr === name)
  if (!node) throw new Error(`the master ${name} is not a node of the cluster`)

  // A second page is served by the master, once that knows where the others serve the console.
  const origin = `http://${new URL(cluster.url).hostname}:${new URL(node.url).port}`
  const knowsConsoles = async () => {
    const { nodes } = (await (await page.request.get(`${origin}/api/v1/nodes`)).json()) as { nodes?: { console_urls?: string[] }[] }
    return nodes?.every(n => n.console_urls)
  }
  await expect.poll(knowsConsoles).toBe(true)
  const stranded = await page.context().newPage()
  stranded.setDefaultTimeout(60_000)
  await stranded.goto(`${origin}/console/overview?kept=1`)
  await settled(stranded)
  await stranded.getByRole('status').getByText('Live', { exact: true }).waitFor()
  process.kill(node.pid, 'SIGKILL')

  await page.getByRole('heading', { name: '2 of 3 nodes online' }).waitFor()
  await page.locator('tr', { hasText: 'Master' }).filter({ hasNotText: name }).waitFor()
  await page.getByRole('status').getByText('Live', { exact: true }).waitFor()
  await page.getByRole('link', { name, exact: true }).click()
  await page.getByText('Stopped responding').waitFor()
  await settled(page)
  await isAccessible(page)
  await fits(page)

  const banner = stranded.getByRole('alert').filter({ hasText: `No response from ${name}` })
  await banner.getByRole('link', { name: serving }).click()
  await expect.poll(() => stranded.url()).toBe(`${cluster.url}/overview?kept=1`)
  await settled(stranded)
  await stranded.close()

  ;[restarted] = await start(['server', '--home', node.home], output => (output.includes('ready') ? true : undefined))
  await page.getByText('Online', { exact: true }).waitFor()
})

test('the event stream reconnects', async () => {
  const [port = 0] = await freePorts(1)
  const target = new URL(cluster.url)
  const sockets = new Set<Socket>()
  const relay = createServer(client => {
    const server = connect(Number(target.port), target.hostname)
    for (const socket of [client, server]) {
      sockets.add(socket)
      socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket))
    }
    client.pipe(server).pipe(client)
  })
  const listen = () => new Promise<void>(done => relay.listen(port, '127.0.0.1', done))
  const cut = () => {
    relay.close()
    sockets.forEach(socket => socket.destroy())
  }
  await listen()
  try {
    const { page } = await open()
    // The code of charts loads after the page's data, if there are values to draw. The connection is cut at that worst moment.
    await page.route('**/api/v1/metrics?*', route => route.fulfill({ json: { from_ms: Date.now(), step_ms: 60_000, values: { slots_used: [1, 2] } } }))
    const chartCode = new Promise<Route>(done => void page.route('**/Plot-*.js', done, { times: 1 }))
    await page.goto(`http://${target.hostname}:${port}/console/nodes`)
    const state = page.locator('.link-state')
    const data = page.getByRole('link', { name: cluster.nodes[0]?.addr, exact: true }).first()
    await data.waitFor() // the stream may be live before the page has loaded
    await state.getByText('Live', { exact: true }).waitFor()
    const held = await chartCode
    cut()
    await held.continue()
    await state.getByText('Reconnecting').waitFor()
    await page.getByText("Couldn't load the chart").waitFor()
    await data.waitFor() // it stays on screen
    await listen()
    await state.getByText('Live', { exact: true }).waitFor()
  } finally {
    cut()
  }
})
