import { expect, test } from 'vitest'

import { partsOf, pasted, urlOf } from './url'

test('a pasted URL fills the fields', () => {
  expect(pasted('postgres://etl:a%40b:c+d@pg:5432/shop?sslmode=require')).toEqual({ url: 'jdbc:postgresql://pg:5432/shop?sslmode=require', user: 'etl', password: 'a@b:c+d' })
  expect(pasted('jdbc:sqlite:/a@b.db')).toEqual({ url: 'jdbc:sqlite:/a@b.db' })
})

test('changing the host keeps the parameters', () => {
  expect(urlOf({ ...partsOf('jdbc:mysql://a/shop?useSSL=true'), host: 'b:3307' })).toBe('jdbc:mysql://b:3307/shop?useSSL=true')
})
