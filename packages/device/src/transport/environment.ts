import { isSecretVariable, type Secret } from '../target/secret.ts'

/** Returns this process's environment without the variables that hold secrets. */
export function environmentWithout(secrets: readonly Secret[]): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(
    ([name, value = '']) => !isSecretVariable(name, value, secrets),
  )
  return Object.fromEntries(own)
}
