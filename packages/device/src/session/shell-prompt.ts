import { randomUUID } from 'node:crypto'

/** Shells that need different commands to set a prompt. */
export type Dialect = 'posix' | 'zsh' | 'fish' | 'csh'

/** Prompts of shells: their usual signs, those of themes, a path before `#`, and a home directory or a host's path before `>`. */
const PROMPTS = [
  /[$%❯➜λ»▶] ?$|^[➜❯λ] /,
  /(^|[~@/]\S*|sh-[\d.]+|\]) ?# $|\]# ?$/,
  /(^|[ :])~\S* ?[>#] $|^[\w.@-]{2,}:\/\S* ?> $/,
]

/** Does a prompt look like one of a shell? If it is none after all, the device refuses one command, and its prompt is kept. */
export function isLikeShell(prompt: string): boolean {
  return PROMPTS.some((each) => each.test(prompt))
}

/** zsh and fish fill a line with blanks before each prompt, to mark an output that has no line break at its end. */
export function dialectOfPrompt(received: string): Dialect | null {
  if (/ {20}\r ?\r/.test(received)) return 'zsh'
  return / {20}\r\S \r/.test(received) ? 'fish' : null
}

/** The shell that has replied so to the command for POSIX shells. */
export function dialectOfReply(reply: string): Dialect | null {
  if (/^fish: /m.test(reply)) return 'fish'
  if (/^Illegal variable name\.$/m.test(reply)) return 'csh'
  return /_[\da-f]{8}:\$\?:\d+> $/.test(reply) ? 'zsh' : null
}

/** What our prompt tells about a shell. */
export interface ShellState {
  /** The exit status, or "+" for a command that is not complete. */
  readonly status: number | '+'
  /** How prompts of shells end: "#" for the user root, otherwise "$". */
  readonly sign: '#' | '$'
}

/** A prompt that no output has by chance, and that has the exit status in it. */
export interface ShellPrompt {
  /** Sets it. The quotes keep the echo of this line from looking like the prompt. */
  command(dialect: Dialect): string
  /** A command for POSIX shells and fish that shows the prompt for more, reads a line, and runs it. */
  reader(dialect: Dialect): string
  /** Reads it at the end of a line. */
  read(line: string): ShellState | null
  /** Is this line the prompt with something behind it? */
  isIn(line: string): boolean
  /** What stands before it in its line: an output without a line break at its end. */
  cut(line: string): string
}

/** A random text for a command that the package makes up. Transcripts have a placeholder for it. */
export function newMark(): string {
  return randomUUID().slice(0, 8)
}

/** The mark in a command that sets a shell's prompt or names a configuration session, or null if a text has none. */
export function markIn(text: string): string | null {
  return /(?:'_''| czmq-)([\da-f]{8})\b/.exec(text)?.[1] ?? null
}

/** Is this last line such a prompt? */
export function isMarked(line: string): boolean {
  return PROMPT_AT_END.test(line)
}

/** Editing of long lines would tear their echo, hooks would set another prompt, mail is no output, and nobody reads pages. */
const COMMANDS: Readonly<Record<Dialect, (id: string) => string>> = {
  posix: (id) =>
    ` PROMPT_COMMAND= MAILCHECK= PS1='_''${id}:$?:'$(id -u)'> ' PS2='_''${id}:+:> '; PAGER=cat; export PAGER; set +o emacs; set +o vi`,
  zsh: (id) =>
    ` unsetopt zle prompt_sp prompt_cr correct correct_all; setopt prompt_percent interactive_comments; precmd_functions=() preexec_functions=(); unfunction precmd preexec 2>/dev/null; MAILCHECK=0 RPS1= PS1='_''${id}:%?:%(#.0.1)> ' PS2='_''${id}:+:> '; export PAGER=cat`,
  csh: (id) =>
    ` unset edit correct mail rprompt; unalias precmd postcmd cwdcmd; set prompt='_''${id}:%?:'$uid'> ' prompt2='_''${id}:+:> '; setenv PAGER cat`,
  // fish writes its prompt over an output that has no line break at its end, so each output gets one more
  fish: (id) =>
    ` function fish_prompt; printf '_''${id}:%s:%s> ' $status $__user; end; set -g __user (id -u); function fish_right_prompt; end; function fish_mode_prompt; end; function __break --on-event fish_postexec; echo; end; set -gx PAGER cat`,
}

/**
 * Our prompt with any mark; a pattern for each session would have to be compiled for each. An escape character at the end of the output
 * takes the "_" for its own. In the echo, a quote is before the mark.
 */
const PROMPT = /(?:_|(?<!'))([\da-f]{8}):(\d+|\+):(\d*)> /g
const PROMPT_AT_END = new RegExp(`${PROMPT.source}$`)

export function shellPrompt(): ShellPrompt {
  const id = newMark()
  return {
    command: (dialect) => COMMANDS[dialect](id),
    reader(dialect) {
      // As in `command`, the quotes keep the echo from looking like the prompt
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
    cut(line) {
      const at = line.indexOf(`${id}:`)
      return at < 0 ? line : line.slice(0, at).replace(/_$/, '')
    },
  }
}
