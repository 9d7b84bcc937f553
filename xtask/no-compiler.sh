#!/bin/sh
# Stands in for a C compiler and an archiver in `cargo xtask nightly platforms`. It writes empty files, because a type check links
# nothing. Only the preprocessor runs, on the host: openssl-sys reads its version that way.
case " $* " in
*" -E "*)
    for argument; do
        case $argument in *.c) exec cc -E "$argument" ;; esac
    done
    ;;
esac
previous=""
for argument; do
    case $previous:$argument in -o:* | *:*.a) : >"$argument" ;; esac
    previous=$argument
done
