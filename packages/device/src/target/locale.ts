// Sets a UTF-8 locale on a host. Without a locale, programs print placeholders for non-ASCII characters
// in file names. Only `LC_CTYPE`, the character set, is set. Forwarding this machine's whole locale
// could translate the host's prompts, and the drivers' rules would no longer match them.

/**
 * The folders in which systems keep the locale C.UTF-8. The locale is set only if one of these folders
 * exists, because programs print warnings about a missing locale.
 */
const LOCALE_FOLDERS = ['/usr/lib/locale/C.utf8', '/usr/lib/locale/C.UTF-8', '/usr/share/locale/C.UTF-8']
const IS_INSTALLED = `test -d ${LOCALE_FOLDERS.join(' -o -d ')}`
/**
 * The value that fish exports as `LC_CTYPE` if no locale is set. That locale may not be installed, so the
 * value is treated like an unset variable.
 */
const FISH_FALLBACK = 'en_US.UTF-8'

/** For each kind of shell, the command that sets `LC_CTYPE` to C.UTF-8 unless the host has set a locale. */
export const SET_UTF8_LOCALE: Readonly<Record<'posix' | 'fish' | 'csh', string>> = {
  posix: `case \${LC_ALL-}\${LANG-}:\${LC_CTYPE-} in :|:${FISH_FALLBACK}) ${IS_INSTALLED} && export LC_CTYPE=C.UTF-8 || :;; esac`,
  fish: `if contains "$LC_ALL$LANG:$LC_CTYPE" : :${FISH_FALLBACK}; and ${IS_INSTALLED}; set -gx LC_CTYPE C.UTF-8; end`,
  csh: `test $?LC_ALL$?LANG$?LC_CTYPE = 000 && ${IS_INSTALLED} && setenv LC_CTYPE C.UTF-8`,
}
