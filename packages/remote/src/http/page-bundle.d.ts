/** The bundled sources of `packages/remote/page`. The field `imports` of package.json says where the build puts them. */
declare module '#page' {
  export const script: string
  export const style: string
}
