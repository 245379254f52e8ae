/**
 * The SSH_ASKPASS script. It writes ssh's question to a file in this process's private folder (see
 * `reaper.ts`), and reads the answer from a named pipe. A secret therefore never appears in a file, in
 * arguments or in the environment.
 */
export const ASKPASS_SCRIPT = `#!/bin/sh
umask 077
name="$CZMQ_DEVICE_ASKPASS.$$"
mkfifo "$name.answer" && printf %s "$1" >"$name.question" || exit 1
echo "\${name##*/}" 1<>"\${name%/*}/questions"
IFS= read -r answer <"$name.answer" && printf '%s\\n' "$answer"
status=$?
rm -f "$name.answer" "$name.question"
exit $status
`
