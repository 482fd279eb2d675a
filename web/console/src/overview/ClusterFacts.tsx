import { CircleCheckIcon, UserIcon } from 'lucide-react'
import type { ReactNode } from 'react'
import { Link } from 'react-router'

import type { Node } from '../api/client'
import { useGet } from '../api/queries'
import { checkpointPlace } from './checkpointPlace'
import { useText } from './text'

/** What a new cluster has: nodes, a place for checkpoints, users. Only admins can see the last two. */
export function ClusterFacts({ nodes, admin }: { nodes: Node[]; admin: boolean }) {
  const t = useText()
  const online = nodes.filter(n => n.state !== 'offline')
  const slots = online.reduce((sum, n) => sum + Math.max(0, n.slots - n.slots_used), 0)
  return (
    <section>
      <h2>{t('cluster')}</h2>
      <ul className="ready with-links">
        <Ready>{slots ? t('nodesFree', { count: online.length, slots }) : t('nodesOnline', { count: online.length })}</Ready>
        {admin && online[0] && <Checkpoints node={online[0].addr} />}
        {admin && <Users />}
      </ul>
    </section>
  )
}

function Checkpoints({ node }: { node: string }) {
  const t = useText()
  const { data } = useGet('/nodes/{node}/config', { params: { path: { node } } })
  const place = data && checkpointPlace(data.settings)
  return place ? <Ready>{t.rich('checkpointsIn', { place: <code translate="no">{place}</code> })}</Ready> : null
}

function Users() {
  const t = useText()
  const { data: users } = useGet('/users')
  if (!users?.length) return null
  const link = <Link to="/admin">{t('addUsers')}</Link>
  return (
    <li>
      <UserIcon className="i dim" aria-hidden />
      <span>{users.length === 1 ? t.rich('onlyUser', { user: <span translate="no">{users[0]?.name}</span>, link }) : t.rich('usersCan', { count: users.length, link })}</span>
    </li>
  )
}

function Ready({ children }: { children: ReactNode }) {
  return (
    <li>
      <span className="status finished">
        <CircleCheckIcon className="i" aria-hidden />
      </span>
      <span>{children}</span>
    </li>
  )
}
