/** Windows has no file modes, and lacks `sh` and `mkfifo`, which are needed to answer OpenSSH's prompts. */
export const isWindows: boolean = process.platform === 'win32'
