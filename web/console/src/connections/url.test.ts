import { expect, test } from 'vitest'

import { pasted, serverOf, tlsOf, urlOf, withTLS } from './url'

test('a pasted URL fills the fields', () => {
  expect(pasted('postgres://etl:a%40b:c+d@pg:5432/shop?sslmode=require')).toEqual({
    url: 'jdbc:postgresql://pg:5432/shop?sslmode=require',
    user: 'etl',
    password: 'a@b:c+d',
  })
  expect(pasted('jdbc:mysql://db?user=etl&password=100%')).toEqual({ url: 'jdbc:mysql://db/', user: 'etl', password: '100%' })
  expect(pasted('jdbc:sqlite:/a@b.db')).toEqual({ url: 'jdbc:sqlite:/a@b.db' })
})

test('changing the host or TLS keeps the other parameters', () => {
  const server = serverOf('jdbc:mysql://a/shop?useSSL=true&serverTimezone=Asia%2FShanghai')!
  expect(tlsOf(server)).toBeUndefined()
  const changed = withTLS({ ...server, host: '::1', port: '3307' }, 'verify')
  expect(urlOf(changed)).toBe('jdbc:mysql://[::1]:3307/shop?useSSL=true&serverTimezone=Asia%2FShanghai&sslMode=VERIFY_IDENTITY')
  expect(tlsOf(changed)).toBe('verify')
})

test('a URL that the fields would change stays a URL', () => {
  const unusual = ['jdbc:postgresql://a:1,b:2/shop', 'jdbc:mysql:loadbalance://a/shop', 'jdbc:postgresql:shop', 'jdbc:mysql://a/%41']
  expect(unusual.filter(serverOf)).toEqual([])
})
