// Detects encoded values that earlier versions do not support. A string cannot match by accident, because its
// quotes are escaped.

const PATTERNS = {
  tables: /\{"\$":\["table",/,
  'tuple()': /\{"\$":\["tuple",/,
  'float()': /\{"\$":\["number","-?\d+\.0"/,
  'kwargs()': /\{"\$":\["kwargs",/,
} as const

export function hasFeature(json: string, feature: keyof typeof PATTERNS): boolean {
  return PATTERNS[feature].test(json)
}
