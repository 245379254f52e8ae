/**
 * The bundle of `packages/remote/page`. The `imports` field of package.json maps this name to the built file.
 */
declare module '#page' {
  export const script: string
  export const style: string
}
