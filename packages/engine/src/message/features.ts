// Finds values in JSON that older peers do not know. A string cannot be mistaken for one, because its quotes are escaped.

const PATTERNS = {
  tables: /\{"\$":\["table",/,
  'tuple()': /\{"\$":\["tuple",/,
  'float()': /\{"\$":\["number","-?\d+\.0"/,
  'kwargs()': /\{"\$":\["kwargs",/,
} as const

export function hasFeature(json: string, feature: keyof typeof PATTERNS): boolean {
  return PATTERNS[feature].test(json)
}
