import type { SavedDetails } from '../api/client'

/** Values of parameters, by name. */
export type Values = Record<string, string>

const ofStart = ['run_date', 'run_time']

/** The parameters that a run of a job can be given, with their defaults. Those of the start come first; run_time has none. */
export function defaultsOf(job: Pick<SavedDetails, 'job_mode' | 'parameters' | 'run_date'>): Values {
  if (job.job_mode === 'STREAMING') return {}
  const all = job.parameters ?? {}
  const names = [...ofStart.filter(name => name in all), ...Object.keys(declared(all))]
  return Object.fromEntries(names.map(name => [name, (name === 'run_date' ? job.run_date : all[name]) ?? '']))
}

/** The parameters that the file declares. A backfill sets the others itself. */
export function declared(all: Values): Values {
  return Object.fromEntries(Object.entries(all).filter(([name]) => !ofStart.includes(name)))
}

/** The entered values that differ from their defaults. An empty field stands for the default. */
export function changedValues(entered: Values, defaults: Values): Values {
  return Object.fromEntries(Object.entries(entered).filter(([name, value]) => value !== '' && value !== defaults[name]))
}
