import type { JobSystem } from '../api/client'
import { PluginIcon } from './Plugins'
import { useText } from './text'

/** A run, a summary or a saved job. A run that only the history knows has plugins instead of systems. */
export interface Routed {
  sources?: readonly JobSystem[]
  targets?: readonly JobSystem[]
  source_plugins?: readonly string[]
  sink_plugins?: readonly string[]
}

const ofPlugins = (plugins: readonly string[] = []) => plugins.map(plugin => ({ name: plugin, plugin }))

/** Returns the function that names a source or a target: by its connection, or else by its kind of system. */
export function useSystemName() {
  const t = useText()
  return (system: JobSystem) => (system.plugin === 'LocalFile' ? t('localFiles') : system.name)
}

/** Where a job reads and writes, such as "shop → warehouse +1". Shows nothing while that is unknown. */
export function Route({ job }: { job: Routed }) {
  const t = useText()
  const sources = job.sources ?? ofPlugins(job.source_plugins)
  const targets = job.targets ?? ofPlugins(job.sink_plugins)
  if (!sources.length) return null
  return (
    <span className="route" translate="no">
      <Side systems={sources} />
      <span className="faint" role="img" aria-label={t('to')}>
        →
      </span>
      <Side systems={targets} />
    </span>
  )
}

/** The first system, and how many there are besides. */
function Side({ systems }: { systems: readonly JobSystem[] }) {
  const nameOf = useSystemName()
  const [first, ...others] = systems
  if (!first) return '–'
  return (
    <>
      <PluginIcon name={first.plugin} />
      <span title={systems.map(nameOf).join(', ')}>
        {nameOf(first)}
        {others.length > 0 && <span className="faint"> +{others.length}</span>}
      </span>
    </>
  )
}
