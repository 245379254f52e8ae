// The task for piscina, which loads its tasks from a file.

/** @param {number} value */
export const twice = (value) => value * 2
