#!/bin/sh
# Assembles the .s files into the .hex files that Schism loads. Requires binutils for both architectures.
# StubBytesIT reassembles them and compares the bytes if the assemblers are installed.
set -eu
cd "$(dirname "$0")"
make() { # make NAME TOOL-PREFIX
  object=$(mktemp)
  "$2as" -o "$object" "$1.s"
  "$2objcopy" -O binary -j .text "$object" "$object.bin"
  od -An -v -tx1 -w32 "$object.bin" | tr -d ' ' >"$1.hex"
  rm -f "$object" "$object.bin"
}
make x86_64 x86_64-linux-gnu-
make aarch64 aarch64-linux-gnu-
make seize-x86_64 x86_64-linux-gnu-
make seize-aarch64 aarch64-linux-gnu-
