/** The rate limit that a text spells: 0 for none, and undefined if the text is invalid. */
export function parseRate(text: string): number | undefined {
  return /^\d{0,9}$/.test(text.trim()) ? Number(text) : undefined
}
