// Searches encoded JSON for kinds of values that earlier versions do not support. The content of a user's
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
