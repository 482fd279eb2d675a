/** The databases whose URL the form shows as fields, with their usual port and their driver's words for TLS. */
export const servers = {
  PostgreSQL: { port: 5432, tls: { key: 'sslmode', prefer: 'prefer', verify: 'verify-full', require: 'require', off: 'disable' } },
  MySQL: { port: 3306, tls: { key: 'sslMode', prefer: 'PREFERRED', verify: 'VERIFY_IDENTITY', require: 'REQUIRED', off: 'DISABLED' } },
  MariaDB: { port: 3306, tls: { key: 'sslMode', prefer: 'prefer', verify: 'verify-full', require: 'trust', off: 'disable' } },
}

/** The name of a database in `servers`. */
export type ServerSystem = keyof typeof servers

/** The modes of TLS that the form offers. */
export const tlsModes = ['prefer', 'verify', 'require', 'off'] as const
export type TLSMode = (typeof tlsModes)[number]

/** The parts of a database server's JDBC URL. */
export interface Server {
  system: ServerSystem
  host: string
  port: string
  database: string
  /** As they are written, such as "currentSchema=sales". */
  parameters: readonly string[]
}

/** How the URL of a SQLite database begins. */
export const sqlitePrefix = 'jdbc:sqlite:'

/** The database server that a JDBC URL is for, if it is one of `servers`. */
export function serverSystemOf(url: string): ServerSystem | undefined {
  return (Object.keys(servers) as ServerSystem[]).find(system => url.startsWith(`jdbc:${system.toLowerCase()}:`))
}

/** The parts of a URL, or undefined if the fields cannot express it exactly, as with several hosts. */
export function serverOf(url: string): Server | undefined {
  const system = serverSystemOf(url)
  const match = /^jdbc:\w+:\/\/(\[[^\]]+\]|[^:/?,@]*)(?::(\d+))?\/([^?]*)(?:\?(.+))?$/.exec(url)
  if (!system || !match) return undefined
  const [, host = '', port = '', database = '', query] = match
  const server = { system, host, port, database: decoded(database), parameters: query?.split('&') ?? [] }
  return urlOf(server) === url ? server : undefined
}

/** The reverse of serverOf. */
export function urlOf({ system, host, port, database, parameters }: Server): string {
  const isBareIPv6 = /^[\da-f]*:[\da-f]*:[\da-f:.]*$/i.test(host)
  const address = (isBareIPv6 ? `[${host}]` : host) + (port && `:${port}`)
  const query = parameters.length ? `?${parameters.join('&')}` : ''
  return `jdbc:${system.toLowerCase()}://${address}/${database.replace(/[%?#/ ]/g, encodeURIComponent)}${query}`
}

const isTLSMode = (parameter: string) => /^sslmode=/i.test(parameter)

/** The mode of TLS, or undefined if the parameters set it in a way that the form does not offer. */
export function tlsOf({ system, parameters }: Server): TLSMode | undefined {
  const written = parameters.find(isTLSMode)?.split('=')[1]?.toLowerCase()
  if (written !== undefined) return tlsModes.find(mode => servers[system].tls[mode].toLowerCase() === written)
  return parameters.some(parameter => /^[^=]*(ssl|certificate)/i.test(parameter)) ? undefined : 'prefer'
}

/** The server with another mode of TLS. Its other parameters stay. */
export function withTLS(server: Server, mode: TLSMode): Server {
  const { tls } = servers[server.system]
  return { ...server, parameters: [...server.parameters.filter(parameter => !isTLSMode(parameter)), `${tls.key}=${tls[mode]}`] }
}

/** The options in a pasted URL. Its login moves to the fields for it, so that the password is not shown. */
export function pasted(text: string): { url: string; user?: string; password?: string } {
  const match = /^(?:jdbc:)?(postgres|postgresql|mysql|mariadb):\/\/(?:([^/?]*)@)?([^/?]*)\/?([^?]*)(?:\?(.*))?$/.exec(text.trim())
  if (!match) return { url: text }
  const [, scheme, login, address, database, query] = match
  const parameters = query?.split('&') ?? []
  const parameter = (key: string) => parameters.find(p => p.startsWith(`${key}=`))?.slice(key.length + 1)
  const [name, ...secret] = login?.split(':') ?? []
  const user = name ?? parameter('user')
  const password = secret.length ? secret.join(':') : parameter('password')
  const others = parameters.filter(p => !/^(user|password)=/.test(p)).join('&')
  return {
    url: `jdbc:${scheme === 'postgres' ? 'postgresql' : scheme}://${address}/${database}${others && `?${others}`}`,
    ...(user && { user: decoded(user) }),
    ...(password && { password: decoded(password) }),
  }
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text // a percent sign that encodes nothing
  }
}
