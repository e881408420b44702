#!/bin/sh
# Refreshes the console's third-party files from npm, at the versions pinned here.
set -eu
static=$(cd "$(dirname "$0")/static" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# unpack PACKAGE@VERSION extracts it to ./package.
unpack() {
	rm -rf package
	tar -xzf "$(npm pack --silent "$1")"
}

# The third-party notices quote a comment that starts with /*!.
licence() {
	printf '/*!\n%s\n*/\n' "$(cat package/LICENSE)"
}

# script PACKAGE@VERSION FILE NAME
script() {
	unpack "$1"
	{ licence && cat "package/$2"; } >"$static/$3"
}

script idiomorph@0.8.0 dist/idiomorph.min.js idiomorph.js
script uplot@1.6.32 dist/uPlot.iife.min.js uplot.js
{ echo '/*! uPlot 1.6.32, MIT licence: see uplot.js */' && cat package/dist/uPlot.min.css; } >"$static/uplot.css"

unpack lucide-static@1.99.0
{
	licence
	echo '.icon { fill: none; stroke: currentColor; stroke-width: 2; stroke-linecap: round; stroke-linejoin: round; }'
} >"$static/icons.css"
{
	echo '<svg xmlns="http://www.w3.org/2000/svg"><!-- Lucide; its licence is in icons.css -->'
	for name in activity bell bell-off calendar chart-line check chevron-right clock copy download ellipsis external-link file-text globe \
		layout-dashboard list mail maximize menu monitor network pause pencil pin play plus printer radar refresh-cw search server \
		settings terminal trash upload user workflow x zoom-in zoom-out; do
		printf '<symbol id="%s" viewBox="0 0 24 24">%s</symbol>\n' "$name" "$(sed -n 's/^  \(<.*\)/\1/p' "package/icons/$name.svg" | tr -d '\n')"
	done
	echo '</svg>'
} >"$static/icons.svg"
