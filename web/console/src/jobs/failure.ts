/** The plain sentence for a failed run, or '' if the node has none. */
export function failureOf({ error_summary: summary = '' }: { error_summary?: string }): string {
  return summary.charAt(0).toUpperCase() + summary.slice(1)
}
