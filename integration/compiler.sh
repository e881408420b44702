#!/usr/bin/env bash
# Prints the command prefix under which the compiler and linker trade memory for speed. They collect
# garbage only near a limit: a tenth of this machine's memory each, and at least 1 GiB.
awk '$1 == "MemTotal:" { limit = int($2 / 10240) } END { print "env GOGC=off GOMEMLIMIT=" (limit > 1024 ? limit : 1024) "MiB" }' /proc/meminfo
