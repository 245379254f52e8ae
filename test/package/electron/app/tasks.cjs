/** @param {number} value */
exports.double = (value) => value * 2
