import type { Command } from 'commander'
import {
  collectAnswers,
  collectPairs,
  collectPatterns,
  collectValues,
  parseDuration,
  parseEncoding,
  parseExistingFile,
  parsePositiveInteger,
  parseVariableName,
} from './parsing.ts'

/** Adds the options that select devices and log in to them. */
export function addDeviceOptions(command: Command): Command {
  return command
    .option(
      '-i, --inventory <file>',
      'devices: .csv, .yaml, .json, ssh_config, or a file or folder of Ansible or nornir',
    )
    .option('--vault-password-file <file>', 'a file with the password of ansible-vault', parseExistingFile)
    .option(
      '-H, --host <url>',
      'a device: [ssh|telnet]://[user@]host[:port][/driver] (can be repeated)',
      collectValues,
    )
    .option('-f, --filter <field=value>', 'only devices with this value (can be repeated)', collectPairs)
    .option('-u, --user <name>', 'the user, for devices without one')
    .option('-k, --ask-password', 'ask for the password, for devices without one')
    .option('--password-env <name>', 'take it from this environment variable', parseVariableName)
    .option('-K, --ask-enable', 'ask for the password of enable')
    .option('--enable-env <name>', 'take it from this environment variable', parseVariableName)
    .option('-d, --driver <name>', 'the kind of device, for devices without one; common by default')
    .option('--driver-file <file>', 'a file with drivers, as for check (can be repeated)', collectValues)
    .option('-J, --jump <url>', 'a jump host, the nearest first (can be repeated)', collectValues)
    .option('-F, --ssh-config <file>', 'a configuration to use instead of ~/.ssh/config', parseExistingFile)
    .option(
      '--encoding <name>',
      'such as gbk or latin1, for devices without one; utf-8 by default',
      parseEncoding,
    )
    .option('--legacy', 'also accept old key exchanges and ciphers of ssh')
    .option('-t, --timeout <time>', 'the longest silence of a command; 30s by default', parseDuration)
    .option('--connect-timeout <time>', 'the longest wait in a login; 15s by default', parseDuration)
}

/** Adds the option that answers a device's questions. */
export function addAnswerOption(command: Command): Command {
  return command.option(
    '-a, --answer <pattern=text>',
    'what to type when a command asks a question like this (can be repeated)',
    collectAnswers,
  )
}

/** Adds the options for printing a command's output. */
export function addOutputOptions(command: Command): Command {
  return addBatchOptions(command)
    .option('-r, --rows', 'print rows instead of text, by the templates in NTC_TEMPLATES_DIR')
    .option('--template <file>', 'print rows by this TextFSM template')
}

/** Adds the options for working on many devices. */
export function addBatchOptions(command: Command): Command {
  return command
    .option(
      '-l, --limit <number>',
      'how many devices are asked at once; 100 by default',
      parsePositiveInteger,
    )
    .option('-j, --json', 'print a line of JSON for each device, as soon as it has replied')
}

/** Adds the options for changing a configuration. */
export function addChangeOptions(command: Command): Command {
  return addBatchOptions(addDeviceOptions(command))
    .option('--save', 'also keep the configuration for the next start')
    .option('--strict', 'handle an unclear reply as a refusal; by default it is only reported')
    .option('--remark <pattern>', 'a reply that means success (can be repeated)', collectPatterns)
}
