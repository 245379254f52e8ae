# Compiles libzmq as one translation unit. The compiler can then inline the small functions of messages and pipes, and reads each header once.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
# libczmq has a SHA-1 with the same names as the one that WebSockets use
add_compile_definitions(sha1_init=ws_sha1_init sha1_pad=ws_sha1_pad sha1_loop=ws_sha1_loop sha1_result=ws_sha1_result)
# Its macros have names such as H and W
set_source_files_properties(external/sha1/sha1.c PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
