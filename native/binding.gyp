# The addon, for platforms and installations without a native package: `npm run build:native`.
# This file is not in the root, because `node-gyp rebuild` deletes the folder `build` beside it.
{
  'targets': [{
    'target_name': 'czmq',
    'sources': [
      '<!@(node -p "fs.readdirSync(\'.\', { recursive: true }).filter((f) => /[.]c$/.test(f) && !/^build/.test(f)).join(\' \')")',
    ],
    # A Node with a shared libuv has no uv.h among its own headers. Homebrew's records the folder, and conda-forge's has it in its prefix
    'include_dirs': [
      '<!(node -p "process.config.target_defaults.include_dirs?.find((f) => fs.existsSync(path.join(f, \'uv.h\'))) ?? path.join(process.execPath, \'../../include\')")',
    ],
    'cflags': ['-std=gnu11', '-O2', '-fvisibility=hidden'],
    'xcode_settings': { 'OTHER_CFLAGS': ['-std=gnu11', '-O2', '-fvisibility=hidden'] },
    # The addon must stay loaded, because koffi and the exit handlers call it
    'conditions': [['OS!="mac" and OS!="win"', { 'ldflags': ['-Wl,-z,nodelete'] }]],
  }],
}
