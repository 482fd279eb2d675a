import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'

import { inject } from 'vitest'

import { program } from './cluster'

/** Runs the program as a client of the tests' cluster, and returns what it prints. */
export function seikan(...args: string[]): string {
  const env = { SEATUNNEL_HOME: inject('cluster').nodes[0]?.home }
  return execFileSync(program, args, { env, encoding: 'utf8', stdio: 'pipe' })
}

/** A name that no other test has, nor an earlier attempt of this test. It is valid for a database, a connection and a job. */
export const uniqueName = (prefix: string) => `${prefix}_${randomBytes(2).toString('hex')}`

/** The PostgreSQL server that all tests share. psql runs statements as its superuser. */
export function usePostgres() {
  const url = new URL(inject('postgres'))
  const psql = (database: string, input: string) => {
    const args = ['-XqAt', '-v', 'ON_ERROR_STOP=1', new URL(database, url).href]
    return execFileSync('psql', args, { input, encoding: 'utf8', stdio: 'pipe' }).trim()
  }
  return { host: url.host, user: url.username, password: url.password, psql }
}

/** A database with a saved connection of the same name. */
export interface Database {
  name: string
  psql: (statements: string) => string
  /** The result of a query, or its error: expect.poll can wait with it for a table that does not exist yet. */
  query: (statement: string) => string
}

/** Creates a database whose name begins with a prefix, runs statements in it, and saves a connection to it. */
export function addConnection(prefix: string, statements = ''): Database {
  const { host, user, password, psql } = usePostgres()
  const name = uniqueName(prefix)
  psql('postgres', `CREATE DATABASE ${name}`)
  psql(name, statements)
  const options = [`url=jdbc:postgresql://${host}/${name}`, `user=${user}`, `password=${password}`]
  seikan('connection', 'set', name, '-m', 'cluster', '--type', 'Jdbc', ...options)
  const query = (statement: string) => {
    try {
      return psql(name, statement)
    } catch (error) {
      return String(error)
    }
  }
  return { name, psql: input => psql(name, input), query }
}
