import type { SavedDetails } from '../api/client'

/** Values of parameters, by name. */
export type Values = Record<string, string>

/** The limits of a run's period. */
export const ofPeriod = ['run_period_start', 'run_period_end']
/** The parameters that each start sets. */
export const ofStart = ['run_date', 'run_time', ...ofPeriod]

/** Whether a job's file uses the period of its run. */
export const usesPeriod = (job: Pick<SavedDetails, 'parameters'>) => ofPeriod.some(name => name in (job.parameters ?? {}))

/** The parameters that a run of a job can be given, with their defaults. Those of the start come first; only run_date has one. */
export function defaultsOf(job: Pick<SavedDetails, 'job_mode' | 'parameters' | 'run_date'>): Values {
  if (job.job_mode === 'STREAMING') return {}
  const all = job.parameters ?? {}
  const isAsked = (name: string) => name in all || (ofPeriod.includes(name) && usesPeriod(job))
  const names = [...ofStart.filter(isAsked), ...Object.keys(declared(all))]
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
