import { expect, test } from 'vitest'

import { omitted, publicVariables, withoutSecrets } from './secrets'

// The secret is between « and ».
test.each([
  'Jdbc { password = "«hun\\"ter 2»", user = "ana" }',
  '{"password": "«hunter2»", "user": "ana"}',
  '"password":\n  "«hunter2»"',
  "'password' = '«hun''ter2»',\n'user' = 'ana'",
  '# password = "«hunter2»"',
  'passphrase = """«two\nlines»"""\nuser = ana',
  'password = "${pw:«hunter2»}"',
  'password = "${password:«hunter2»}"',
  'secret_key = "«abc${rest}»"',
  'kafka.config { ssl.keystore.password = "«hunter2»" }',
  'FieldEncrypt { key = "«hunter2»", primary_key = "id" }',
  'custom_request_headers { X-Own = "«hunter2»" }\nmodel = "m"',
  'custom_request_headers.X-Own = "«hunter2»"',
  'iceberg.catalog.config { "header.X-Own" = "«hunter2»", type = rest }',
  'iceberg.catalog.config.header { X-Own = "«hunter2»" }',
  'RabbitMQ { url = "«amqp://broker»" }',
  'url = "http://influx:8086/?u=ana&p=«hunter2»"',
  'url = "http://influx:8086/?p=«hunter2»&u=ana"',
  'url = "jdbc:postgresql://db:5432/shop?user=a@b&password=«hun;t\'er 2»&ssl=true"',
  "'url' = 'jdbc:mysql://db/shop?password=«hunter2»',\n'user' = 'ana'",
  'url = "jdbc:sqlserver://db:1433;password=«{hun;ter2}»;encrypt=true"',
  'url = "jdbc:sqlserver://db;pwd=«hun;ter2»;"',
  'url = "https://files/a?sig=«hun&ter2»&se=1"',
  'url = "jdbc:mysql://ana:«h@n/t:r#2»@db:3306/shop?x=a@b"',
  'url = "jdbc:mysql://${user}:«12345»@db/shop"',
  'url = "jdbc:mysql://ana:«hunter2»"',
  'url = "jdbc:oracle:thin:ana/«hunter2»@db:1521/shop"',
  'url = "host=db password=«hunter2» dbname=shop"',
  'sasl.jaas.config = "Plain required username=\\"ana\\" password=\\"«hun\\\\\\"ter 2»\\";"',
  'sasl.jaas.config = """Plain required\n  username="ana"\n  password = "«hunter 2»";"""',
  'sasl.jaas.config = "Plain required password=\'«hunter 2»\';"',
  'sasl.jaas.config = "Plain required password=«hunter2»;"',
  "'sasl.jaas.config' = 'Plain required password=\"«hunter2»\";'",
  "'sasl.jaas.config' = 'Plain required password=''«hunter2»'';'",
  "'properties' = '{ password = «hunter2» }'",
])('the secret of %j is left out', text => {
  const kept = text.replace(/«[^»]*»/, omitted)
  expect(withoutSecrets(text.replace(/[«»]/g, ''))).toBe(kept)
  expect(withoutSecrets(kept)).toBe(kept)
})

test.each(['hunter2', 'hun ter#2', '"hun"ter2', '${a}"hunter2"', '"hunter2'])('the value %j gets quotes', value => {
  expect(withoutSecrets(`password = ${value}\nuser = ana`)).toBe(`password = "${omitted}"\nuser = ana`)
})

test.each([
  'password = "******", url = "jdbc:mysql://******@db/shop?password=******"',
  'password = ${pw}, token = "${env:TOKEN}", secret = "", url = "jdbc:mysql://${host:db}:${port}/shop?password=${pw}"',
  'url = "jdbc:mysql://db:3306/shop?password=", user = "a@b"',
  'password =\nuser = ana',
  'url = "jdbc:mysql://[::1]:3306,db:3307/shop", max_tokens = 5, key = id',
  'schema { fields { password = string, token = int } }',
  'query = "update users set name = ?, password = ? where token = other"',
])('%j has no secret', text => {
  expect(withoutSecrets(text)).toBe(text)
})

test('variables that stand for a secret or contain one are not public', () => {
  const text = 'url = "jdbc:mysql://ana:${a}@${host}/shop?password=${b}", jaas = "Plain required password=\\"${c}\\";", other = "${url}"'
  const variables = { a: '1', b: '2', c: '3', host: 'db', url: 'jdbc:mysql://db/shop?password=4', DB_PASSWORD: '5' }
  expect(publicVariables(text, variables)).toEqual({ host: 'db' })
})

test('headers and the URL of a chat robot are secrets, other URLs are not', () => {
  const text = (secret: string) => `Feishu { headers { X-Any = "${secret}" }, url = "${secret}" }\nHttp { url = "https://a/b" }`
  expect(withoutSecrets(text('hunter2'))).toBe(text(omitted))
})
