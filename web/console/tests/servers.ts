import { execFile, execFileSync } from 'node:child_process'
import { chmodSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'

import { folder } from './cluster'
import { freePortBlock } from './ports'

/** A server of appliance/testbed/parts with data and ports of its own. */
export interface Server {
  /** The variables that its script exports, such as POSTGRES_URL. */
  env: Record<string, string>
  stop: () => void
}

/** Where the scripts install servers by default, as for make parts-install. */
const cache = process.env.PARTS_CACHE ?? join(process.env.PARTS_ROOT ?? join(tmpdir(), 'parts'), '.cache')

/** Starts the server of a script, and installs the server first if necessary. */
export async function startServer(name: string): Promise<Server> {
  const [root, remove] = folder()
  chmodSync(root, 0o755) // the server has a user of its own
  const port = await freePortBlock()
  const settings = { PARTS_ROOT: root, PARTS_CACHE: cache, PARTS_DISPOSABLE: '1', [`${name.toUpperCase()}_PORT`]: `${port}` }
  const env = { ...process.env, ...settings }
  const script = resolve(import.meta.dirname, `../../../appliance/testbed/parts/${name}.sh`)
  const exportAll = 'exports=$("$0" start); eval "$exports"; env -0'
  const { stdout: exported } = await promisify(execFile)('bash', ['-ec', exportAll, script], { env })
  const variables = exported.split('\0').filter(line => line.startsWith(`${name.toUpperCase()}_`))
  const stop = () => {
    execFileSync(script, ['stop'], { env })
    remove()
  }
  return { env: Object.fromEntries(variables.map(line => line.split(/=(.*)/s, 2) as [string, string])), stop }
}
