// An administrator's commands, for the comparison of `device()` with `ssh host command`.

export const POSIX_SHELLS = ['bash', 'dash', 'zsh', 'ash'] as const
export type Shell = (typeof POSIX_SHELLS)[number] | 'fish' | 'tcsh' | 'bsd'

export interface ShellCase {
  /** The commands, which run in one session. The result of the last is compared. */
  readonly steps: readonly string[]
  /**
   * The expected result, for cases that cannot be compared with ssh: the command needs a terminal, or
   * sessions.md documents a difference.
   */
  readonly expected?: readonly [text: string, status: number]
  /** The part of the output that is compared, if the rest depends on the time or on the shell's wording. */
  readonly part?: RegExp
  readonly shells?: readonly Shell[]
  readonly answers?: readonly (readonly [RegExp, string])[]
}

const r = String.raw
const each = (...commands: (string | string[])[]): ShellCase[] =>
  commands.map((steps) => ({ steps: [steps].flat() }))
const gives = (steps: string | string[], text: string, status = 0): ShellCase => ({
  steps: [steps].flat(),
  expected: [text, status],
})
const only = (shells: readonly Shell[], ...cases: ShellCase[]) => cases.map((one) => ({ ...one, shells }))
/** Waits until the last background job has ended. `wait` would suppress the shell's notice about the job. */
const AFTER_JOB = `sh -c 'while /bin/ps -o stat= -p $0 | grep -qv Z; do sleep 0.05; done' $!`

/** Cases that leave the shell as it was, by topic. The cases of a topic share a session. */
export const STATELESS: Readonly<Record<string, readonly ShellCase[]>> = {
  'everyday commands': each(
    ...[
      'uname -s',
      'id -u',
      'pwd',
      'ls -1 data',
      'ls data | wc -l',
      'find data -type f | sort',
      'ls /nowhere',
    ],
    ...['true', 'false', '(exit 42)', "sh -c 'exit 255'", 'diff data/a.txt data/b.txt', 'sort -r data/a.txt'],
    ...['grep -c nobody-here /etc/passwd', "awk -F: '$3 < 2 { print $1 }' /etc/passwd", 'date -u -d @0'],
    ...[
      'echo $((6 * 7))',
      'echo "a  b"   c',
      r`echo 'it'\''s'`,
      'echo $HOME ~',
      'echo a; echo b >&2; echo c',
    ],
    ...['echo one && false || echo two', 'cat data/a.txt # a comment', 'seq 1 20000', 'yes | head -3'],
    ...['cat </dev/null; echo end', 'while read l; do echo "<$l>"; done < data/a.txt'],
  ),
  'the ends and bytes of the output': each(
    ...[
      'printf abc',
      'echo',
      r`printf '\n\na\n'`,
      r`printf 'a\n\n\n'`,
      r`printf 'a   \n  \nb  '`,
      'printf name_',
    ],
    ...[r`printf 'a\tb\n\tc\n'`, 'echo echo', "echo 'grüße 日本語 🙂'", 'cat data/utf8.txt'],
    r`head -c 300000 /dev/zero | tr '\0' x; echo`,
    ...[59, 60, 900, 5000].map((length) => `echo ${'x'.repeat(length)} | wc -c`),
  ),
  'wide lines and pagers': [
    { steps: [`/bin/sh -c '/bin/ps -o args= -p $$; :' ${'argument '.repeat(80)}end`] },
    ...each(
      'git -C repo log --format=%s',
      'git -C repo -c core.pager=less log --format=%s',
      'less data/tabs.txt',
      'true && less data/tabs.txt',
      'less data/tabs.txt data/tabs.txt; echo $?',
      'if true; then less data/tabs.txt || echo failed; fi',
      'cat <<END\nless data/tabs.txt\nEND',
      'command -v less',
      'case less in more) ;; less | most) echo pager ;; esac',
    ),
    ...each('cat data/tabs.txt | LESS=FRSXMK less'),
    { steps: ['less /nowhere'], part: /No such file/ },
    ...only(['bash'], ...each('env -u PAGER -u GIT_PAGER -u LESS git -C repo log --format=%s')),
  ],
  'exclamation marks': each(
    ...['echo "Hello!world"', 'echo "done!"', 'echo "#!/bin/sh" > s.sh; cat s.sh', '! false'],
    ...['sed -n "/root/!d;p" /etc/passwd', '[ a != b ] && echo differ', "awk '!seen[$0]++' data/a.txt"],
    ...['cat <<EOF\n#!/bin/sh\necho hi!there\nEOF', 'echo first\necho "Deployed!now" > note\ncat note'],
    ['echo first', 'echo "Warning!!"'],
  ),
  scripts: each(
    "cat <<'EOF'\none\n\n  two $x\nEOF",
    "cat > Makefile <<'EOF'\nall:\n\techo\t'hi'\nEOF\nod -c Makefile",
    "cat <<'EOF'\n~.\nexit 1\nbash\nPS1=x\n. ./file\nPassword: \n--More--\nEOF",
    "printf '%s' 'a\tb\x03\x04\x15\x1b\x7f' | od -c",
    `cat <<-EOF | wc -c\n${`\t${'a\t'.repeat(100)}\n`.repeat(30)}\tEOF`,
    'for i in 1 2; do\n\techo $i\ndone',
    'case a in\n\ta) echo yes ;;\n\t*) echo no ;;\nesac',
    ...[
      'if true; then\n  echo yes\nelse\n  echo no\nfi',
      'echo a \\\n  b',
      "echo 'a\nb'",
      'f() {\n\techo "$1"\n}\nf x',
    ],
    ...['echo a\necho\necho b', "printf 'load: '\necho 7", '\n  echo a\n  echo b\n'],
    ['false', 'echo $?'],
    ['false', '\n  echo a\n  echo b\n'],
    ['false', '# say it\necho a'],
  ),
  'output that looks like a prompt, a question or a pager': each(
    r`printf 'root@web1:~# \n$ \n> \nr1#'`,
    r`printf 'Password: \n[sudo] password for x: \n--More--\n(END)\n:\n'`,
    ...["echo '% Invalid input detected'", "echo '%LINK-3-UPDOWN: Interface down'; echo x"],
    ...["printf 'Continue? [y/n] '", "printf 'Press Enter to continue'", "echo '[1]+  Done       sleep 1'"],
    ...[
      'web1$ ',
      'Password: ',
      'Importing lines 1-500',
      '(more to come)',
      '{"hint":"Press Enter to continue"}',
    ].map((text) => `printf '${text}'; sleep 0.4; echo ' ok'`),
    ...['sh deploy', 'bash deploy', 'hostname >/dev/null; ./deploy', '. ./slow-profile'],
  ),
  'the listed differences': [
    gives(r`printf 'gr\374n\n'`, r`gr\xfcn`),
    gives(r`printf 'a\r\nb\r\n'`, 'a\nb'),
    gives(r`printf '10%%\r100%%\ndone\n'`, '100%\ndone'),
    gives(r`printf '\033[31mred\033[0m a\000b\n'`, 'red ab'),
    gives('test -t 0 && test -t 1', ''),
    gives('echo a\nfalse\necho b', 'a', 1),
    gives(['echo a\recho b', 'echo c'], 'c'),
    { ...gives("printf 'Name? '; read n; echo hi $n", 'Name? ada\nhi ada'), answers: [[/Name\? $/, 'ada']] },
  ],
}

/** Cases that each need a session of their own. */
export const STATEFUL: readonly ShellCase[] = [
  ...each(['cd /etc', 'export A=1', 'echo $A $PWD'], ['set -u', '. ./activate', 'echo a']),
  ...each('exit 3', 'rc=0\ntest -f /nowhere || rc=2\nexit $rc', 'test -f /nowhere || exit 255'),
  ...each(
    'echo result; exit 0',
    'echo a\nexit 0\necho never',
    'set -e; echo a; false; echo b',
    'exec echo last',
  ),
  ...each("trap 'echo bye' EXIT\nexit 4"),
  ...each(['. ./activate', 'printf abc'], ['enter() { PS1="(venv) $PS1"; }', 'enter', 'enter', 'echo 7']),
  ...each(['if true; then\n  . ./theme\nfi', 'echo "a!b"; false'], ["PS1='new> '", 'false']),
  ...each(['readonly PS1 PS2', 'cd /etc', 'cat <<EOF\n$PWD\nEOF\n(exit 5)']),
  ...each(['sleep 0.1 &', AFTER_JOB, 'echo 7'], `(sleep 0.1; exit 3) &\n${AFTER_JOB}; echo 7`),
  ...each(`for i in 1 2; do sleep 0.1; done &\nprintf a; ${AFTER_JOB}; echo 7`),
  ...each('(\nseq 9000 &\nfor i in 1 2\ndo\n  :\ndone\nwait\n)', 'true &\n\n. /dev/null\n\nwait\necho a\n'),
  ...each('(\n(exit 3) &\njob=$!\nsleep 0.2\nwait $job\n)', 'sleep 0.1 &\nwait\nexit 4'),
  ...each(`sh -c '\nsleep 0.1\n' &\n${AFTER_JOB}; echo 7`, `awk '\nBEGIN { }\n' &\n${AFTER_JOB}; echo 7`),
  ...each(`cat <<END >/dev/null &\nfoo\nEND\n${AFTER_JOB}; echo 7`, 'cat <<END\na \\\nb\nEND'),
  ...each('finish() { echo done; exit 2; }\nfinish', 'set -a\nA=1\nset +a\nenv | grep -c PS1'),
  gives(['set -a\n. /dev/null\nset +a', '/bin/bash', 'echo in'], 'in'),
  ...each(
    ['sleep 0.1 &', `${AFTER_JOB}; printf '       eth0  up\\n'`],
    `sleep 0.1 | cat &\n${AFTER_JOB}; echo 7`,
  ),
  gives(['true &', 'stty -echo', 'm() { echo one; echo farm; }', 'm'], 'one\nfarm'),
  ...only(
    ['bash'],
    ...each(
      `false <<'END' | true\na \\\nEND\necho \${PIPESTATUS[0]}`,
      `false \\\n<<< x | true\necho \${PIPESTATUS[0]}`,
    ),
  ),
  ...only(['bash'], gives([`echo "\${PS1@P}"; sleep 0.2; false`, 'echo b'], 'b')),
  gives(['/bin/bash', 'echo "in!side"', 'exit', 'echo "out!side"'], 'out!side'),
  ...only(['bash'], ...each(['. ./vi-mode', 'echo "a!b\tc"'])),
  gives(['stty -echo', 'echo a'], 'a'),
  { steps: ['set -ex', '. /dev/null; echo traced'], part: /^traced$|_czmq|write error/m },
]

/** Lines of a startup file, which only interactive shells read. */
export const STARTUP_FILES: readonly (readonly [shells: readonly Shell[], text: string])[] = [
  [POSIX_SHELLS, 'echo "####"; echo "Load > 3"; printf "Password age: "; sleep 0.3; echo 12 days; set -o vi'],
  [POSIX_SHELLS, '. ./activate; MAIL=$HOME/mbox; MAILCHECK=1; export GIT_PAGER="less -S"'],
  [POSIX_SHELLS, "PS1='web1$ '; readonly PS1"],
  [['bash'], r`PS1='\[\e[32m\]\u@\h \t\n\[\e[0m\]└─\$ ' PS0='[started]\n'; trap 'echo hook' DEBUG`],
  [['bash'], r`p() { PS1="[\u \W]\$ "; }; PROMPT_COMMAND=(true p)`],
  [['bash'], r`p() { echo audit; PS1="[\u \W]\$ "; }; readonly PROMPT_COMMAND=p`],
  [['zsh'], "precmd() { echo hook; PROMPT='%~ %% ' }; chpwd() { echo moved }; setopt print_exit_value"],
]

/** The cases that are run with each of `STARTUP_FILES`. */
export const AFTER_STARTUP: readonly ShellCase[] = each(
  ...['echo "a!b" >>mbox; printf abc', 'false', 'cat <<EOF\na\tb\nEOF', 'git -C repo log --format=%s'],
  ['cd /etc', 'pwd'],
  'cd /usr\n(exit 3)',
  'echo last; exit 6',
)

/** The cases for fish and tcsh, in one session. */
export const OTHER_DIALECTS: readonly ShellCase[] = [
  ...each('uname -s', 'printf abc', 'echo', 'false', "sh -c 'exit 42'", 'sh deploy', 'echo a\necho\necho b'),
  ...each("printf 'load: '\necho 7", ['false', '\necho a'], 'git -C repo -c core.pager=less log --format=%s'),
  ...each(`/bin/sh -c '/bin/ps -o args= -p $$; :' ${'argument '.repeat(30)}end`),
  ...each("printf '%s' 'a\tb' | od -c", "printf 'Press Enter to continue'"),
  gives('echo "Hello!world"', 'Hello!world'),
  gives(['sleep 0.1 &', 'sleep 0.5', 'echo 7'], '7'),
  ...only(['tcsh'], gives(["set prompt='new> '", 'false'], '', 1)),
  ...only(['fish'], gives(["function fish_prompt; echo 'new> '; end", 'false'], '', 1)),
  ...each('echo result\nexit 3'),
]
