/** The kinds of alert rules. Each is also the key of its text. */
export const ruleKinds = [
  'failed',
  'stalled',
  'lag',
  'out_of_sync',
  'retained_log',
  'rejected_rows',
  'differences',
  'cleanup',
  'missed_start',
  'no_success',
  'node_lost',
] as const

export type RuleKind = (typeof ruleKinds)[number]

/** Whether this version knows a kind. */
export const isRuleKind = (kind: string): kind is RuleKind => (ruleKinds as readonly string[]).includes(kind)
