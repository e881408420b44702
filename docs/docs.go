// Package docs embeds the manual, so that every installation has the pages of its own version.
package docs

import (
	"embed"
	"io/fs"
)

//go:embed README.md *.png guide reference development
var pages embed.FS

// Pages returns the manual as Markdown files. README.md is its table of contents.
func Pages() fs.FS { return pages }
