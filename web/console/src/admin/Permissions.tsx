import { CheckIcon } from 'lucide-react'

import { roles } from '../shell/access'
import { OperatorReach } from './OperatorReach'
import { permissions } from './permissionList'
import { useText } from './text'

export function Permissions() {
  const t = useText()
  return (
    <section className="section permissions">
      <header>
        <h2>{t('permissions')}</h2>
      </header>
      {/* eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls */}
      <div className="table-wrap" tabIndex={0} role="region" aria-label={t('permissions')}>
        <table className="compact">
          <thead>
            <tr>
              <th>
                <span className="sr">{t('permission')}</span>
              </th>
              {roles.map(role => (
                <th key={role} className="mid" translate="no">
                  {role}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {permissions.map(([text, from]) => (
              <tr key={text}>
                <td>{t(text)}</td>
                {roles.map((role, i) => (
                  <td key={role} className="mid">
                    {i >= roles.indexOf(from) ? <CheckIcon className="i yes" aria-label={t('yes')} /> : <span className="no-way">–</span>}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <OperatorReach />
    </section>
  )
}
