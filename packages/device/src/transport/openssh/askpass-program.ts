/**
 * The program that ssh runs to ask for a secret. The question is put in the private folder, and the answer comes through a named
 * pipe: it is never in a file, in arguments or in the environment.
 */
export const ASKPASS = `#!/bin/sh
umask 077
name="$CZMQ_DEVICE_ASKPASS.$$"
mkfifo "$name.answer" && printf %s "$1" >"$name.question" || exit 1
echo "\${name##*/}" 1<>"\${name%/*}/questions"
IFS= read -r answer <"$name.answer" && printf '%s\\n' "$answer"
status=$?
rm -f "$name.answer" "$name.question"
exit $status
`
