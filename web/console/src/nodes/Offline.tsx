import { UnplugIcon } from 'lucide-react'
import { Link } from 'react-router'

import type { Node } from '../api/client'
import { Command } from '../components/Command'
import { Age } from '../components/Time'
import { Head } from './Head'
import type { Check } from './health'
import { Checks } from './Health'
import { useText } from './text'

/** A node that stopped responding: what happened to its tasks, and how to bring it back. */
export function Offline({ node, name, health }: { node: Node; name: string; health: Check[] }) {
  const t = useText()
  const voters = health.filter(c => c.kind === 'voters' && !c.ok)
  const waiting = new Map(node.tasks.map(task => [task.job_id, task.job_name]))
  return (
    <>
      <Head node={node} name={name} />
      <div className="cols offline-help">
        <div className="stack">
          <div className="verdict">
            <UnplugIcon className="i" aria-hidden />
            <div>
              <h2>{node.offline_since_ms != null ? t.rich('stopped', { age: <Age since={node.offline_since_ms} /> }) : t('stoppedUnknown')}</h2>
              <p>{t('tasksMoved')}</p>
              {[...waiting].map(([id, job]) => (
                <p key={id}>{t.rich('jobWaits', { job: <Link to={`/jobs/${id}`}>{job}</Link> })}</p>
              ))}
            </div>
          </div>
          <ol className="bring-back">
            <li>
              <h3>{t.rich('findCause', { node: <span translate="no">{name}</span> })}</h3>
              <Command text="seikan doctor" />
            </li>
            <li>
              <h3>{t('startAgain')}</h3>
              <Command text="sudo systemctl restart seikan" />
              <p className="dim">{t('rejoins')}</p>
            </li>
          </ol>
        </div>
        <div className="stack">
          {voters.length > 0 && (
            <section className="section">
              <header>
                <h2>{t('cluster')}</h2>
              </header>
              <Checks checks={voters} />
            </section>
          )}
          <section className="section">
            <header>
              <h2>{t('logs')}</h2>
            </header>
            <p className="dim">{t('logsThere')}</p>
            <Command text="journalctl -u seikan" />
          </section>
        </div>
      </div>
    </>
  )
}
