import { resolve } from 'node:path'
import { findNativeFile, nativeFile } from '../native-package.ts'

/** A column of the tables. */
export interface Entry {
  title: string
  /** The module that exports the {@link import('./contestant.ts').Contestant}. */
  file: string
  env: Record<string, string>
  isSecure: boolean
  /**
   * The fraction of the work that this contestant does, so that slow ones take about as long as the others.
   */
  share: number
  /** Whether it runs only if `--only` names it. */
  isOptional: boolean
}

/** The names of the baseline contestants, without and with encryption. */
export const BASELINES = { plain: 'czmq-remote', secure: 'czmq-remote-curve' }

/**
 * Returns all contestants by name. Each has an encrypted variant, whose name ends in `-curve` or `-tls`.
 *
 * @param keys - The folder with their keys.
 * @param base - The path of another built checkout.
 */
export function contestants(keys: string, base: string | undefined): Record<string, Entry> {
  const withSecureVariant = (
    name: string,
    security: 'CURVE' | 'TLS',
    given: Partial<Entry> & { title: string },
  ) => {
    const plain: Entry = { file: name, env: {}, isSecure: false, share: 1, isOptional: false, ...given }
    const env = { ...plain.env, BENCH_KEYS: keys }
    const secure = { ...plain, title: `${plain.title}, ${security}`, env, isSecure: true }
    return { [name]: plain, [`${name}-${security.toLowerCase()}`]: secure }
  }
  const remote = (title: string, env: Entry['env']) => ({ title, file: 'czmq-remote', env })
  const { 'remote-libzmq-curve': _sameAsDirect, ...libzmq } = withSecureVariant('remote-libzmq', 'CURVE', {
    title: '@czmq/remote on libzmq',
    isOptional: true,
  })
  const other = base && {
    CZMQ_REMOTE: resolve(base, 'packages/remote/dist/index.js'),
    // A native package contains the addon, so each checkout needs its own
    ...(process.env.CZMQ_LIBRARY === nativeFile && { CZMQ_LIBRARY: findNativeFile(base) ?? '' }),
  }
  return {
    ...withSecureVariant('raw', 'CURVE', { title: 'sockets alone' }),
    ...withSecureVariant('czmq-remote', 'CURVE', { title: '@czmq/remote' }),
    ...withSecureVariant('spin', 'CURVE', remote('`spin: 200`', { SPIN: '200' })),
    ...libzmq,
    ...(other && withSecureVariant('base', 'CURVE', remote('base', other))),
    ...withSecureVariant('grpc', 'TLS', { title: 'gRPC', share: 0.25 }),
    ...withSecureVariant('capnweb', 'TLS', { title: "Cap'n Web", share: 0.25 }),
  }
}
