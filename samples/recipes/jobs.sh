#!/bin/sh
# A job that fails twice is put aside, and comes back once its cause is mended.
set -eu
quorate queue create thumbnails --max-deliveries 2
printf 'cat.png\nbroken.png\n' | quorate queue send thumbnails
quorate queue consume thumbnails --count 3 --exec 'read -r file; [ "$file" != broken.png ] && echo "made $file"'
quorate queue redrive thumbnails
quorate queue consume thumbnails --count 1 --exec 'read -r file; echo "mended $file"'
