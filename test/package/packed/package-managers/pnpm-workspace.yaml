allowBuilds:
  koffi: false
overrides:
  '@czmq/native-darwin-arm64': file:../tarballs/czmq-native-darwin-arm64.tgz
  '@czmq/native-darwin-x64': file:../tarballs/czmq-native-darwin-x64.tgz
  '@czmq/native-linux-arm64': file:../tarballs/czmq-native-linux-arm64.tgz
  '@czmq/native-linux-arm64-musl': file:../tarballs/czmq-native-linux-arm64-musl.tgz
  '@czmq/native-linux-x64': file:../tarballs/czmq-native-linux-x64.tgz
  '@czmq/native-linux-x64-musl': file:../tarballs/czmq-native-linux-x64-musl.tgz
  '@czmq/native-win32-x64': file:../tarballs/czmq-native-win32-x64.tgz
