import type { Catalog } from '../api/client'
import { useGet } from '../api/queries'

/** What kind of system a connection is, without its tables. Undefined while it loads, and for an empty name. */
export function useSystem(connection: string): Catalog | undefined {
  const { data, isPlaceholderData } = useGet('/connections/{name}/catalog', { params: { path: { name: connection } } }, { enabled: !!connection })
  return isPlaceholderData ? undefined : data
}
