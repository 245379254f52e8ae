import { escapeRegExp } from '../common/text.ts'
import { readSecretLines } from '../target/secret.ts'
import { checkVariable, type ExecOptions } from './options.ts'

/**
 * The maximum length of a secret that is matched as a whole. Longer secrets are matched only in parts,
 * because the size of a regular expression is limited.
 */
const MAX_WHOLE_LENGTH = 1024

/**
 * An environment variable. A secret value is stored in `secret`, because an agent's logs redact that field.
 */
export type Variable =
  { readonly name: string; readonly value: string } | { readonly name: string; readonly secret: string }

/**
 * Converts the option `env` to a list of variables, and reads the values that are secrets.
 *
 * @throws SecretMissing if a secret among the variables cannot be read
 */
export function readVariables(env: ExecOptions['env']): Promise<Variable[]> {
  return Promise.all(
    Object.entries(env ?? {}).map(async ([name, value]) => {
      if (typeof value === 'string') return { name, value }
      const secret = await readSecretLines(value, `variable ${name}`)
      checkVariable(name, secret)
      return { name, secret }
    }),
  )
}

/**
 * Replaces the values of secret variables in `text` with `<secret>`. Parts of a long value are replaced too,
 * because a program may print only one line of a key, or only the beginning of a token.
 */
export function hideVariables(text: string, variables: readonly Variable[]): string {
  const secrets = variables.flatMap((each) => ('secret' in each && each.secret !== '' ? [each.secret] : []))
  const forms = [...new Set(secrets.flatMap(listForms))]
  const parts = [
    ...forms.filter(({ length }) => length <= MAX_WHOLE_LENGTH),
    ...forms.flatMap((each) => each.match(/.{4,32}(?=.{4}|$)/gm) ?? [each]),
  ]
  if (parts.length === 0) return text
  // Put longer strings first, because a regular expression uses the first alternative that matches
  const pattern = parts
    .sort((one, other) => other.length - one.length)
    .map(escapeRegExp)
    .join('|')
  return text.replace(new RegExp(pattern, 'g'), '<secret>')
}

/** Returns a secret as it is, and as it appears in a URL, in JSON and in the trace of `set -x`. */
function listForms(secret: string): string[] {
  return [
    secret,
    encodeURIComponent(Buffer.from(secret).toString()),
    JSON.stringify(secret).slice(1, -1),
    secret.replaceAll("'", `'\\''`),
  ]
}
