/** Windows has no modes of files, and no `sh` and `mkfifo`, through which OpenSSH's questions are answered. */
export const isWindows: boolean = process.platform === 'win32'
