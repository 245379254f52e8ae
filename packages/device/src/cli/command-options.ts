import type { Command } from 'commander'
import {
  answers,
  duration,
  encoding,
  existingFile,
  pairs,
  patterns,
  positive,
  several,
  variable,
} from './parsing.ts'

/** Adds the options that select devices and log in to them. */
export function withDevices(command: Command): Command {
  return command
    .option(
      '-i, --inventory <file>',
      'devices: .csv, .yaml, .json, ssh_config, or a file or folder of Ansible or nornir',
    )
    .option('--vault-password-file <file>', 'a file with the password of ansible-vault', existingFile)
    .option(
      '-H, --host <url>',
      'a device: [ssh|telnet]://[user@]host[:port][/driver] (can be repeated)',
      several,
    )
    .option('-f, --filter <field=value>', 'only devices with this value (can be repeated)', pairs)
    .option('-u, --user <name>', 'the user, for devices without one')
    .option('-k, --ask-password', 'ask for the password, for devices without one')
    .option('--password-env <name>', 'take it from this environment variable', variable)
    .option('-K, --ask-enable', 'ask for the password of enable')
    .option('--enable-env <name>', 'take it from this environment variable', variable)
    .option('-d, --driver <name>', 'the kind of device, for devices without one; common by default')
    .option('--driver-file <file>', 'a file with drivers, as for check (can be repeated)', several)
    .option('-J, --jump <url>', 'a jump host, the nearest first (can be repeated)', several)
    .option('-F, --ssh-config <file>', 'a configuration to use instead of ~/.ssh/config', existingFile)
    .option('--encoding <name>', 'such as gbk or latin1, for devices without one; utf-8 by default', encoding)
    .option('--legacy', 'also accept old key exchanges and ciphers of ssh')
    .option('-t, --timeout <time>', 'the longest silence of a command; 30s by default', duration)
    .option('--connect-timeout <time>', 'the longest wait in a login; 15s by default', duration)
}

/** Adds the option that answers a device's questions. */
export function withAnswers(command: Command): Command {
  return command.option(
    '-a, --answer <pattern=text>',
    'what to type when a command asks a question like this (can be repeated)',
    answers,
  )
}

/** Adds the options for printing a command's output. */
export function withOutput(command: Command): Command {
  return withEach(command)
    .option('-r, --rows', 'print rows instead of text, by the templates in NTC_TEMPLATES_DIR')
    .option('--template <file>', 'print rows by this TextFSM template')
}

/** Adds the options for working on many devices. */
export function withEach(command: Command): Command {
  return command
    .option('-l, --limit <number>', 'how many devices are asked at once; 100 by default', positive)
    .option('-j, --json', 'print a line of JSON for each device, as soon as it has replied')
}

/** Adds the options for changing a configuration. */
export function withChange(command: Command): Command {
  return withEach(withDevices(command))
    .option('--save', 'also keep the configuration for the next start')
    .option('--strict', 'handle an unclear reply as a refusal; by default it is only reported')
    .option('--remark <pattern>', 'a reply that means success (can be repeated)', patterns)
}
