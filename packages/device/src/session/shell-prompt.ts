import { randomUUID } from 'node:crypto'

/** Shells that need different commands to set a prompt. */
export type Dialect = 'posix' | 'zsh' | 'fish' | 'csh'

/**
 * Patterns for typical shell prompts, in this order: the usual symbols and those of prompt themes; a path
 * before `#`; a home directory or host path before `>`.
 */
const TYPICAL_PROMPTS = [
  /[$%❯➜λ»▶] ?$|^[➜❯λ] /,
  /(^|[~@/]\S*|sh-[\d.]+|\]) ?# $|\]# ?$/,
  /(^|[ :])~\S* ?[>#] $|^[\w.@-]{2,}:\/\S* ?> $/,
]

/**
 * Returns whether a prompt looks like a shell's. A false positive is harmless: the device refuses one command
 * and keeps its prompt.
 */
export function isLikeShell(prompt: string): boolean {
  return TYPICAL_PROMPTS.some((each) => each.test(prompt))
}

/**
 * Recognises zsh and fish by the line of spaces that they print before each prompt, to mark output without a
 * trailing newline.
 */
export function detectDialectFromPrompt(received: string): Dialect | null {
  if (/ {20}\r ?\r/.test(received)) return 'zsh'
  return / {20}\r\S \r/.test(received) ? 'fish' : null
}

/** Identifies a shell from its reply to the prompt command for POSIX shells. */
export function detectDialectFromReply(reply: string): Dialect | null {
  if (/^fish: /m.test(reply)) return 'fish'
  if (/^Illegal variable name\.$/m.test(reply)) return 'csh'
  return /_[\da-f]{8}:\$\?:\d+> $/.test(reply) ? 'zsh' : null
}

/** The information in our shell prompt. */
export interface ShellState {
  /** The exit status, or "+" if the command is incomplete. */
  readonly status: number | '+'
  /** The conventional prompt symbol: "#" for root, otherwise "$". */
  readonly sign: '#' | '$'
}

/**
 * The prompt that this package sets in a shell ("our prompt"), in the form `_MARK:STATUS:UID> `. STATUS is
 * the last exit status. MARK is random, so that output cannot match the prompt by chance.
 */
export interface ShellPrompt {
  /**
   * Returns the command that sets the prompt. Quotes in the command keep its echo from matching the prompt.
   */
  command(dialect: Dialect): string
  /**
   * Returns a command for POSIX shells and fish that shows the continuation prompt, reads a line, and runs
   * it.
   */
  readCommand(dialect: Dialect): string
  /** Parses the prompt at the end of a line. */
  read(line: string): ShellState | null
  /** Returns whether a line contains the prompt anywhere. */
  isIn(line: string): boolean
  /** Returns the text before the prompt, which is output without a trailing newline. */
  textBefore(line: string): string
}

/**
 * Returns a random mark for a command that this package generates. Transcripts store a placeholder instead.
 */
export function createMark(): string {
  return randomUUID().slice(0, 8)
}

/** Returns the mark in a command that sets a shell's prompt or names a configuration session, or null. */
export function findMark(text: string): string | null {
  return /(?:'_''| czmq-)([\da-f]{8})\b/.exec(text)?.[1] ?? null
}

/** Returns whether a line ends with our prompt, with any mark. */
export function isMarked(line: string): boolean {
  return PROMPT_AT_END.test(line)
}

/**
 * The commands that set our prompt. They also turn off line editing (which garbles long echoes), hooks that
 * would reset the prompt, mail notices and the pager.
 */
const PROMPT_COMMANDS: Readonly<Record<Dialect, (id: string) => string>> = {
  posix: (id) =>
    ` PROMPT_COMMAND= MAILCHECK= PS1='_''${id}:$?:'$(id -u)'> ' PS2='_''${id}:+:> '; PAGER=cat; export PAGER; set +o emacs; set +o vi`,
  zsh: (id) =>
    ` unsetopt zle prompt_sp prompt_cr correct correct_all; setopt prompt_percent interactive_comments; precmd_functions=() preexec_functions=(); unfunction precmd preexec 2>/dev/null; MAILCHECK=0 RPS1= PS1='_''${id}:%?:%(#.0.1)> ' PS2='_''${id}:+:> '; export PAGER=cat`,
  csh: (id) =>
    ` unset edit correct mail rprompt; unalias precmd postcmd cwdcmd; set prompt='_''${id}:%?:'$uid'> ' prompt2='_''${id}:+:> '; setenv PAGER cat`,
  // fish overwrites output that lacks a trailing newline, so a newline is added after every command
  fish: (id) =>
    ` function fish_prompt; printf '_''${id}:%s:%s> ' $status $__user; end; set -g __user (id -u); function fish_right_prompt; end; function fish_mode_prompt; end; function __break --on-event fish_postexec; echo; end; set -gx PAGER cat`,
}

/**
 * Matches our prompt, `_MARK:STATUS:UID> `. It accepts any mark, so that all sessions share one pattern, and
 * callers compare the mark themselves.
 *
 * The "_" may be missing: if the output ends with ESC, the two can be consumed as an escape sequence. A mark
 * after a quote does not match, because that is the echo of the command that sets the prompt.
 */
const PROMPT = /(?:_|(?<!'))([\da-f]{8}):(\d+|\+):(\d*)> /g
const PROMPT_AT_END = new RegExp(`${PROMPT.source}$`)

export function createShellPrompt(): ShellPrompt {
  const id = createMark()
  return {
    command: (dialect) => PROMPT_COMMANDS[dialect](id),
    readCommand(dialect) {
      // As in `command`, the quotes keep the echo from matching the prompt
      const prompt = `'_''${id}:+:> '`
      const read = 'IFS= read -r line && printf %s "$line"'
      return dialect === 'fish'
        ? ` eval (sh -c 'printf "$0" >&2; ${read}' ${prompt})`
        : ` eval "$(printf ${prompt} >&2; ${read})"`
    },
    read(line) {
      if (!line.endsWith('> ')) return null
      const [, mark, status, user] = PROMPT_AT_END.exec(line.slice(-64)) ?? []
      if (mark !== id) return null
      return { status: status === '+' ? '+' : Number(status), sign: user === '0' ? '#' : '$' }
    },
    isIn: (line) => line.includes(id) && [...line.matchAll(PROMPT)].some(([, mark]) => mark === id),
    textBefore(line) {
      const at = line.indexOf(`${id}:`)
      return at < 0 ? line : line.slice(0, at).replace(/_$/, '')
    },
  }
}
