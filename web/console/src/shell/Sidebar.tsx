import { KeyboardIcon } from 'lucide-react'
import { Link, NavLink, useLocation } from 'react-router'

import { ownName } from '../access/clusterName'
import type { Access } from '../api/client'
import { useLive } from '../api/live'
import { Logo } from './Logo'
import { mainPages, manual, otherPages, pagesOf } from './pages'
import { useText } from './text'

export function Sidebar({ access, showKeys }: { access: Access; showKeys: () => void }) {
  const t = useText()
  const overview = useLive('overview').data
  const cluster = ownName(access.cluster)
  const counts: Partial<Record<string, number>> = { jobs: overview?.counts.running, alerts: overview?.alerts_firing }
  // The wizard and the pages of saved jobs belong to Jobs, although their paths are not below it.
  const section = useLocation()
    .pathname.replace(/^\/(new|saved)\b/, '/jobs')
    .split('/')[1]
  const list = (pages: typeof mainPages) =>
    pagesOf(pages, access).map(({ to, text, icon: Icon }) => (
      <li key={to}>
        <Link to={to} aria-current={to === `/${section}` ? 'page' : undefined}>
          <Icon className="i" aria-hidden />
          <span>{t(text)}</span>
          {!!counts[text] && <span className="count">{t(text === 'jobs' ? 'running' : 'firing', { count: counts[text] })}</span>}
        </Link>
      </li>
    ))
  return (
    <nav className="rail" aria-label={t('pages')}>
      <Link className="brand" to="/overview" translate="no">
        <Logo />
        <span>Seikan</span>
      </Link>
      <ul>{list(mainPages)}</ul>
      <ul className="second">{list(otherPages)}</ul>
      <div className="foot">
        <NavLink to={manual.to}>
          <manual.icon className="i" aria-hidden />
          <span>{t(manual.text)}</span>
        </NavLink>
        <button onClick={showKeys}>
          <KeyboardIcon className="i" aria-hidden />
          <span>{t('shortcuts')}</span>
          <kbd>?</kbd>
        </button>
        <span translate="no">{cluster ? `${cluster} · ${access.version}` : `Seikan ${access.version}`}</span>
      </div>
    </nav>
  )
}
