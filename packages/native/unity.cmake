# Compiles libzmq in a few large translation units. Otherwise most of the time goes into reading the same headers for each file.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)
# scripts/prebuild/compile.mjs removes this object from the archive
set_source_files_properties(external/sha1/sha1.c PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
