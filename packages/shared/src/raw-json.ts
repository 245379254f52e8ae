/** Returns whether a value was created by `JSON.rawJSON`. TypeScript 6, which typedoc uses, does not declare it. */
export const isRawJson: (value: unknown) => boolean = Reflect.get(JSON, 'isRawJSON')
