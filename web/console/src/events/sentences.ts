import type { Event } from '../api/client'
import en from './en'

/** The clients that stand for the trigger of a saved job. Their actor is the job's owner, who has done nothing. */
export const triggers = ['schedule', 'after', 'backfill', 'continuous', 'manual']

/** The key of an event's sentence; undefined if its type is unknown. */
export function sentenceOf({
  event_type: type,
  actor,
  client = '',
  message,
  attrs,
  paused,
}: Pick<Event, 'event_type' | 'actor' | 'client' | 'message' | 'attrs' | 'paused'>): string | undefined {
  const byTrigger = triggers.includes(client)
  const wanted = [
    type === 'node_offline' && Number(attrs?.count) > 0 && 'node_offline_moved',
    paused && 'job_suspended',
    type === 'job_failed' && !message && 'job_failed_only',
    type === 'sign_in_failed' && !attrs?.user && 'sign_in_failed_unknown',
    type === 'sign_in_refused' && !attrs?.user && ['no_group', 'name_taken'].includes(attrs?.reason ?? '') && type,
    (type === 'sign_in_refused' || type === 'user_revoked') && `${type}_${attrs?.reason}`,
    type === 'history_queried' && actor && attrs?.count && (attrs.sql ? 'history_queried_again' : 'history_queried_often'),
    type === 'history_queried' && actor && attrs?.error && 'history_queried_failed',
    type === 'cursors_reset' && actor && attrs?.table && 'cursors_reset_table',
    /groups?_changed$/.test(type) && !attrs?.group && `${type}_none`,
    byTrigger && `${type}_${client}`,
    actor && !byTrigger && `${type}_by`,
    type,
  ]
  return wanted.find((key): key is string => !!key && (key in en || `${key}_other` in en))
}
