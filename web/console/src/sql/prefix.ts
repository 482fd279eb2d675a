// A query names its dialect in its first line, which the editor hides. So links, saved queries and the history keep their dialect.

/** A variety of SQL. */
export type Dialect = 'postgres' | 'sqlite'

const prefix = /^\s*SET\s+dialect\s*=\s*postgres\s*;\n?/i

/** The dialect of a query. */
export function dialectOf(sql: string): Dialect {
  return prefix.test(sql) ? 'postgres' : 'sqlite'
}

/** A query as the editor shows it. */
export function bodyOf(sql: string): string {
  return sql.replace(prefix, '')
}

/** A query as it is sent and kept. */
export function inDialect(dialect: Dialect, body: string): string {
  return dialect === 'postgres' && body.trim() && !prefix.test(body) ? `SET dialect = postgres;\n${body}` : body
}
