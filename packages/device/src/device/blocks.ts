// A device that refuses to open a block stays where it is, and applies the block's lines there. If its reply
// is unclear, only the prompt can show whether the block is open.

/** The first words of the usual lines that open a block. They find the blocks in lines without indentation. */
const OPENING_WORDS = [
  'int(erface)? ',
  'router ',
  '(bgp|ospf|ospfv3|isis) \\d',
  '(address|ipv[46])-family\\b',
  '(area|neighbor|key) \\S+ *$',
  '(ip )?vrf (?!forwarding |member |attach )',
  'ip (vpn-instance|dhcp pool) ',
  '(route|policy|class)-map ',
  '(route-policy|class|template|key chain|object|object-group|tunnel-group|context) ',
  '(ip|ipv[46]|mac) access-list ',
  '(acl|line|user-interface|vlan) ',
  '(edit|config) ',
]
const OPENING_LINE = new RegExp(`^\\s*(${OPENING_WORDS.join('|')})`, 'i')
const CLOSING_LINE = /^\s*(exit(-[\w-]+| all)?|quit|end|return|next|back|root|top|up( \d+)?)\s*$/i

/** A configuration line, and the prompts around it. */
export interface SentLine {
  readonly line: string
  readonly promptBefore: string
  readonly promptAfter: string
}

/**
 * Returns whether a line was meant to open or leave a block, but the prompt does not show that it has.
 *
 * @param next the following line. If it is indented deeper, the sent line was meant to open a block
 */
export function isBlockInDoubt({ line, promptBefore, promptAfter }: SentLine, next = ''): boolean {
  const before = toLevel(promptBefore)
  const after = toLevel(promptAfter)
  if (CLOSING_LINE.test(line)) return after === before

  const opensBlock = OPENING_LINE.test(line) || next.search(/\S/) > line.search(/\S/)
  // A refused line can also change the prompt: IOS and FRRouting first go up to the block in which the line
  // is valid, as from `r1(config-router-af)#` to `r1(config-router)#`
  return opensBlock && before.startsWith(after)
}

/** Removes a prompt's closing characters and marks of uncommitted changes, and masks numbers such as a clock. */
function toLevel(prompt: string): string {
  const text = prompt.replace(/[*~!]/g, '').replace(/\d+/g, '0')
  return text.slice(0, text.split('').findLastIndex((each) => !' )]>#$'.includes(each)) + 1)
}
