// Detects encoded values that earlier versions do not support. A string cannot match by accident, because its
// quotes are escaped.

const FEATURE_PATTERNS = {
  tables: /\{"\$":\["table",/,
  'tuple()': /\{"\$":\["tuple",/,
  'float()': /\{"\$":\["number","-?\d+\.0"/,
  'kwargs()': /\{"\$":\["kwargs",/,
} as const

export function hasFeature(json: string, feature: keyof typeof FEATURE_PATTERNS): boolean {
  return FEATURE_PATTERNS[feature].test(json)
}
