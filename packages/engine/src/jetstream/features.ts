// Searches encoded JSON for the kinds of values that decide the layout of a queue's task. The content of a user's
// string cannot match by accident, because JSON escapes the quotes in it.

const FEATURE_PATTERNS = {
  tables: /\{"\$":\["table",/,
  'tuple()': /\{"\$":\["tuple",/,
  'float()': /\{"\$":\["number","-?\d+\.0"/,
  'kwargs()': /\{"\$":\["kwargs",/,
} as const

export function hasFeature(json: string, feature: keyof typeof FEATURE_PATTERNS): boolean {
  return FEATURE_PATTERNS[feature].test(json)
}
