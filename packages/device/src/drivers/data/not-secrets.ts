/*
 * The known cases in which a keyword from secrets.ts is not followed by a secret. A match leaves the
 * words after the keyword visible, so each pattern must also check that those words are harmless. If
 * this file lacks a case, nothing leaks: a harmless word is merely hidden.
 */

/** The keywords that are followed by the name of an object, such as an access list. */
const BEFORE_NAME = [
  '(?:prefix|access|community|distribute|filter)-list(?: standard| extended| expanded)?|access-class',
  '(?:route|class|policy)-map|(?:access|peer|object)-group|object(?:-group)? (?:network|service)|pool',
  'vrf (?:definition|forwarding|context|member)|service-policy(?: input| output)?|policy-statement|term',
  'route-policy|prefix-set|key chain|username',
].join('|')

/** Matches the text that may follow an object's name, such as `permit` in `route-map NAME permit`. */
const AFTER_NAME = [
  String.raw`(?:\d{1,10} )?(?:permit|deny|remark|ipsec-isakmp)|(?:seq|index|line|rule|privilege|metric|remote-as) \d+`,
  String.raw`(?:\d{1,3}\.){3}\d{1,3}(?:[/-][\d.]+)?|[\da-f]{0,4}:[\da-f:]{1,38}/\d+|any[46]?`,
  '(?:in|out|input|output|import|export|global|additive|exact-match|activate|peer-group|tcp|udp|log|overload)(?=;? *$)',
  String.raw`(?:extended|standard|term|from|then|match|host|object|object-group|route-map|prefix-list|eq|(?:in |out )?interface|address|description|role)(?= \S)`,
  String.raw`(?:password|secret)(?= \S+ \S)`,
].join('|')

/**
 * Words that may introduce a secret, and so are never treated as an object's name. For example, in
 * `group pool key`, `key` looks like the name of a pool, but a secret follows it.
 */
const NEVER_A_NAME = [
  String.raw`(?:[a-z\d]+-)?(?:passw(?:or)?d|passphrase|passcode|pwd|psk|phash)|secret|token|credentials?|cipher(?:text)?`,
  String.raw`(?:(?:auth|priv|encrypt|wep|wpa)[a-z]*-?|(?:pre-)?shared-|md5-|secret-)?[Kk]ey(?:\d|-string)?`,
  String.raw`md5|sha\d*|3?des|aes|KEY|TOKEN|COMMUNITY`,
].join('|')
/**
 * The text that must precede an upper-case name: the start of a routing or filtering command, or a keyword
 * that refers to a named object. Elsewhere, a word such as `API_KEY` may be a variable that holds a secret.
 */
const RULE_CONTEXT = [
  String.raw`^ {0,64}(?:no |set |\d{1,10} )?(?:ip|ipv6|access-list|permit|deny|match|neighbor|network|redistribute|nat|area|policy-options|firewall|security|protocols|routing-instances) .{0,200}`,
  '(?:list|map|group|policy|class|filter|vrf|object|instance|zone|acl|rule|profile|community|interface|prefix) ',
].join('|')
/**
 * An upper-case name that contains a keyword, such as `API-KEY`. Devices show real keywords in lower case.
 */
const UPPER_CASE_NAME = String.raw`(?=[A-Z\d_-]{0,64}(?:KEY|TOKEN|PASS(?![WPC])|COMMUNITY|CIPHER|CREDENTIAL))(?<=${RULE_CONTEXT})(?<!\b(?:env|environment|setenv|export|define|set|var|variable|option|global|local) )[A-Z\d_-]{4,64}`

/**
 * Matches the name of a configured object, which could be mistaken for the keyword before a secret. An
 * example is `api-key` in `ip prefix-list api-key seq 5`.
 */
export const NAMES: RegExp = new RegExp(
  String.raw`(?<= )(?!(?:${NEVER_A_NAME}) )(?:(?<=(?:^|\s)(?:${BEFORE_NAME}) )[\w.-]+|${UPPER_CASE_NAME})(?= (?:${AFTER_NAME})(?![^\s;]))(?<!^ {0,64}[!#].{0,400})`,
  'g',
)

/** Matches the free text in a line: a description, a remark or a location. */
export const FREE_TEXT: RegExp =
  /(?<=\b(?:description|comments?|location|contact|message)[ =])"(?:\\.|[^"\\]){0,4096}"|(?<=^ {0,64}(?:(?:neighbor \S{1,64} )?description|(?:access-list \S{1,64} |\d{1,10} )?remark|snmp-server (?:location|contact)|banner (?:motd|login|exec|asdm)) )[^"].*/

/** Matches "key" in a description or remark, where it is an ordinary word unless ":" or "=" follows. */
export const PROSE_KEY: RegExp =
  /(?:[Kk]ey|KEY)(?= )(?<![Ww][Ee][Pp]\w{0,200})(?<=^ {0,64}(?:description "(?=[^"\\]{0,400}")|description |remark )[^"<>]{0,200})(?!.{0,200}[:=]| V\d-)/g

const EVERYDAY_PHRASE = [
  'token(?= (?:ring|bucket|servers?|service)\\b)',
  'community(?<!\\b(?:snmp\\w{0,3}|v[12]c?|r[ow]|read|write|trap)\\b.{0,40})(?= (?:hall|cent(?:er|re)|college|school|hospital|library|bank|church|room|network)\\b)',
  'key(?= (?:accounts?|customers?|servers?|west|largo)\\b)',
  'des(?= (?:moines|plaines)\\b)',
].join('|')

/**
 * Matches a phrase that may be followed by a secret, such as "token server" in "token server tulip". It does
 * not match if the rest of the text has only common words, such as "of the", and phrases from
 * `EVERYDAY_PHRASE`.
 */
const LABELLED_SECRET = String.raw`(?:token|key) (?:servers?|service|accounts?|customers?)\b(?!(?: (?:of|the|for|to|in|at|and|(?:${EVERYDAY_PHRASE}) [a-z]+)){0,30}[." ]{0,64}$)`

/**
 * Matches a word or small number that need not be redacted after an `EVERYDAY_PHRASE`. It excludes:
 * - words that may introduce a secret, such as "is"
 * - keywords such as "key", because their own redaction patterns might hide only part of a secret
 */
const PLAIN_WORD = String.raw`(?!(?!${EVERYDAY_PHRASE})(?:[a-z]{0,20}(?:key|community|hash)|des|aes|sha|enc|is|was|uses?|login|pin|code|pass|pw)\b)[a-z]{1,20}|\d{1,3}`

/**
 * Matches the keyword in a harmless phrase, such as "token" in "token ring", if the rest of the free text
 * consists of plain words (see `PLAIN_WORD`).
 */
export const PHRASES: RegExp = new RegExp(
  String.raw`(?<![\w-])(?!${LABELLED_SECRET})(?:${EVERYDAY_PHRASE})(?=(?:,? (?:${PLAIN_WORD})){1,30}[." ]{0,64}$)`,
  'gi',
)
