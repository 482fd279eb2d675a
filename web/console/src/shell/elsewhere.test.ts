import { expect, test } from 'vitest'

import { elsewhere } from './elsewhere'

const node = (host: string, port: number, ...console_urls: string[]) => ({ addr: `${host}:${port}`, host, state: 'online', console_urls })

const cluster = [
  node('10.0.0.1', 5801, 'https://n1:8080', 'https://10.0.0.1:8080'),
  node('10.0.0.2', 5801, 'https://n2:8081', 'https://10.0.0.2:8081'),
  node('10.0.0.3', 5801, 'http://localhost:8080'),
  { ...node('10.0.0.4', 5801, 'https://n4:8080'), state: 'offline' },
]
const offered = (page: string) => elsewhere(cluster, '10.0.0.1:5801', new URL(page)).map(link => link.url)

test('other nodes are offered in the way in which the browser has reached this one', () => {
  expect(offered('https://n1:8080/console/jobs?q=a#logs')).toEqual(['https://n2:8081/console/jobs?q=a#logs'])
  expect(offered('https://10.0.0.1:8080/console/')).toEqual(['https://10.0.0.2:8081/console/'])
})

test('a browser behind a proxy or a tunnel is offered no node of another host', () => {
  expect(offered('https://seikan.example.com/console/')).toEqual([])
  expect(offered('http://localhost:8080/console/')).toEqual([])
})

test('nodes on the same host are offered on loopback', () => {
  const local = [node('127.0.0.1', 5801, 'http://localhost:8080'), node('127.0.0.1', 5802, 'http://localhost:8081')]
  const from = (page: string) => elsewhere(local, '127.0.0.1:5801', new URL(page))
  expect(from('http://127.0.0.1:8080/console/')).toEqual([{ node: '127.0.0.1:5802', url: 'http://127.0.0.1:8081/console/' }])
  expect(from('http://localhost:9000/console/')).toEqual([])
})
