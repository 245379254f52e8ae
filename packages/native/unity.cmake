# Compiles libzmq as one translation unit. The compiler can then inline the small functions of messages and pipes, and reads each header once.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
# scripts/prebuild/compile.mjs removes this object from the archive
set_source_files_properties(external/sha1/sha1.c PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
