const INTERNAL_REASON = 'an internal function that libczmq exports by mistake'

/** Symbols that the libraries export but no header declares, each with the reason why `C` omits it. */
export const unboundSymbols: Readonly<Record<string, string>> = {
  sha1_init: INTERNAL_REASON,
  sha1_loop: INTERNAL_REASON,
  sha1_pad: INTERNAL_REASON,
  sha1_result: INTERNAL_REASON,
  slre_compile: INTERNAL_REASON,
  slre_dump: INTERNAL_REASON,
  slre_match: INTERNAL_REASON,
  zsock_option_test: 'the self-test of the socket options; `zsock_test` and `zsockopt_test` are declared',
  zuuid_print: 'no header declares it; `zuuid_str` returns the text',
  zsock_new_dgram_checked: 'a draft without its function `zsock_new_dgram`, which is not exported',
}
