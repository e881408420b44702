// Package docs embeds the manual, so that every installation has the pages of its own version.
package docs

import (
	"embed"
	"io/fs"

	"github.com/futago/futago/internal/private"
)

//go:embed *.md *.png
var pages embed.FS

// Pages returns the manual as Markdown files. README.md is its table of contents.
func Pages(private.Key) fs.FS { return pages }
