import type { Plugin } from '../api/client'

/** What is chosen if only the other end of a job is. */
const others = { source: 'FakeSource { schema { fields { id = bigint, name = string } } }', sink: 'Console {}' } as const

/**
 * A job file that moves rows from a source to a sink. It names no system, table or key, because an example's would be submitted
 * by mistake. undefined: there is no such plugin.
 */
export function begin(plugins: readonly Plugin[], names: { source?: string; sink?: string }): string | undefined {
  const [source, sink] = (['source', 'sink'] as const).map(kind => {
    if (!names[kind]) return others[kind]
    const plugin = plugins.find(p => p.supported && p.kind === kind && p.name === names[kind])
    return plugin && block(plugin)
  })
  if (!source || !sink) return undefined
  const follows = names.source?.endsWith('-CDC')
  const hosted = plugins.some(p => p.category === 'hosted' && p.name === (p.kind === 'source' ? names.source : names.sink))
  return `env {
  job.name = "${names.source ?? 'FakeSource'}-to-${names.sink ?? 'Console'}"
  job.mode = "${follows ? 'STREAMING' : 'BATCH'}"${follows && !hosted ? '\n  mirror = true' : ''}
}

source {
  ${source}
}

sink {
  ${sink}
}
`
}

/** With generated statements, each target table has the name and the key of its source. */
function block({ name, options }: Plugin): string {
  return `${name} {\n${options.some(o => o.key === 'generate_sink_sql') ? '    generate_sink_sql = true\n' : ''}  }`
}
