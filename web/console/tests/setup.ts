import { writeFileSync } from 'node:fs'

import type { TestProject } from 'vitest/node'

import { type Cluster, startCluster, submit } from './cluster'
import { orders, priceList, prices, returns } from './jobs'
import { startServer } from './servers'

declare module 'vitest' {
  export interface ProvidedContext {
    cluster: Cluster
    /** The session of an admin, as a cookie's name and value. */
    session: { name: string; value: string }
    /** The URL of a PostgreSQL server, with its superuser. */
    postgres: string
    /** IDs of jobs. */
    jobs: { orders: string; prices: string; returns: string }
  }
}

/** Starts the cluster, the database server and the jobs that all tests use, once. */
export default async function setup(project: TestProject) {
  const postgres = await startServer('postgres')
  const [cluster, stopCluster] = await startCluster().catch((error: unknown) => {
    postgres.stop()
    throw error
  })
  const stop = async () => {
    await stopCluster()
    postgres.stop()
  }
  try {
    project.provide('postgres', postgres.env.POSTGRES_URL!)
    project.provide('cluster', cluster)
    writeFileSync(`${cluster.dir}/prices.csv`, priceList)
    project.provide('session', await signIn(cluster.signIn))
    project.provide('jobs', { orders: await submit(cluster, orders), prices: await submit(cluster, prices), returns: await submit(cluster, returns) })
  } catch (error) {
    await stop()
    throw error
  }
  return stop
}

/** Opens a link that signs in, and returns the session. */
async function signIn(link: string) {
  const answer = await fetch(link, { redirect: 'manual' })
  const [, name, value] = /^([^=]+)=([^;]+)/.exec(answer.headers.getSetCookie()[0] ?? '') ?? []
  if (!name || !value) throw new Error(`${link} did not sign in: ${answer.status} ${answer.headers.get('location')}`)
  return { name, value }
}
