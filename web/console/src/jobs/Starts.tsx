import './starts.css'

import { DatabaseIcon, FileCodeIcon, UploadIcon } from 'lucide-react'
import { Link } from 'react-router'

import { mayAct, useAccess } from '../shell/access'
import { useText } from './text'

const starts = [
  { name: 'database', to: '/new', icon: DatabaseIcon },
  { name: 'upload', to: '/new?start=upload', icon: UploadIcon },
  { name: 'file', to: '/submit', icon: FileCodeIcon },
] as const

/** The three ways to the first job. For users who may not create jobs, they lead nowhere and say why. */
export function Starts() {
  const t = useText()
  const may = mayAct(useAccess().data, 'operator')
  return (
    <div className="job-starts">
      {starts.map(({ name, to, icon: Icon }) => {
        const about = (
          <>
            <span className="start-icon">
              <Icon className="i" aria-hidden />
            </span>
            <h2>{t(`start_${name}`)}</h2>
            <p>{t(`startHint_${name}`)}</p>
          </>
        )
        return may ? (
          <Link key={name} to={to}>
            {about}
            <span className={name === 'database' ? 'btn primary' : 'btn'}>{t(`startAction_${name}`)}</span>
          </Link>
        ) : (
          <div key={name}>
            {about}
            <span className="dim">{t('needsOperator')}</span>
          </div>
        )
      })}
    </div>
  )
}
