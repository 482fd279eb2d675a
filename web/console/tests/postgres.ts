import { execFileSync } from 'node:child_process'
import { chmodSync } from 'node:fs'
import { resolve } from 'node:path'

import { onTestFinished } from 'vitest'

import { folder } from './cluster'
import { freePorts } from './ports'

/** Starts PostgreSQL until the test ends. psql runs statements as its superuser. */
export async function startPostgres() {
  const [root, remove] = folder()
  chmodSync(root, 0o755) // the server has a user of its own
  const [port] = await freePorts(1)
  const env = { ...process.env, PARTS_ROOT: root, PARTS_DISPOSABLE: '1', POSTGRES_PORT: `${port}` }
  const script = resolve(import.meta.dirname, '../../../appliance/testbed/parts/postgres.sh')
  const url = new URL(execFileSync('bash', ['-ec', 'eval "$("$0" start)"; echo "$POSTGRES_URL"', script], { env, encoding: 'utf8' }))
  onTestFinished(() => {
    execFileSync(script, ['stop'], { env })
    remove()
  })
  const psql = (database: string, input: string) => execFileSync('psql', ['-XqAt', '-v', 'ON_ERROR_STOP=1', new URL(database, url).href], { input, encoding: 'utf8' }).trim()
  return { host: url.host, psql }
}
