import { Fragment } from 'react'
import { useLocation } from 'react-router'

import { useLive } from '../api/live'
import { streamNow } from '../api/stream'
import { elsewhere } from './elsewhere'
import { useText } from './text'

/** Links to this page at the nodes that were online when this one last answered. */
export function OtherNodes() {
  const t = useText()
  const nodes = useLive('overview').data?.nodes ?? []
  useLocation() // the links follow the page
  const others = elsewhere(nodes, streamNow.node(), new URL(location.href))
  if (others.length === 0) return null
  const links = others.map(({ node, url }, i) => (
    <Fragment key={node}>
      {i > 0 && ', '}
      <a href={url} translate="no">
        {node}
      </a>
    </Fragment>
  ))
  return <p>{t.rich('otherNodes', { links })}</p>
}
