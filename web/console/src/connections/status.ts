import type { ConnectionView } from '../api/client'

/** The worst first. */
export const statuses = ['failing', 'recovering', 'connected'] as const

/** What the tests and the jobs of a connection have found. A node of an older release reports only the last test. */
export const statusOf = (c: ConnectionView) => statuses.find(status => status === c.status) ?? (c.problem ? 'failing' : 'connected')
