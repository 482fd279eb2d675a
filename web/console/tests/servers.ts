import { execFileSync } from 'node:child_process'
import { chmodSync } from 'node:fs'
import { resolve } from 'node:path'

import { folder } from './cluster'
import { freePorts } from './ports'

/** A server of appliance/testbed/parts with data and a port of its own. */
export interface Server {
  /** The variables that its script exports, such as POSTGRES_URL. */
  env: Record<string, string>
  stop: () => void
}

/** Starts the server of a script, and installs the server first if necessary. */
export async function startServer(name: string): Promise<Server> {
  const [root, remove] = folder()
  chmodSync(root, 0o755) // the server has a user of its own
  const [port] = await freePorts(1)
  const env = { ...process.env, PARTS_ROOT: root, PARTS_DISPOSABLE: '1', [`${name.toUpperCase()}_PORT`]: `${port}` }
  const script = resolve(import.meta.dirname, `../../../appliance/testbed/parts/${name}.sh`)
  const exportAll = 'exports=$("$0" start); eval "$exports"; env -0'
  const exported = execFileSync('bash', ['-ec', exportAll, script], { env, encoding: 'utf8' })
  const variables = exported.split('\0').filter(line => line.startsWith(`${name.toUpperCase()}_`))
  const stop = () => {
    execFileSync(script, ['stop'], { env })
    remove()
  }
  return { env: Object.fromEntries(variables.map(line => line.split(/=(.*)/s, 2) as [string, string])), stop }
}
