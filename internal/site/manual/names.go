package manual

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/docs"
)

// Contents is the name of the table of contents.
const Contents = "README"

// Generated are the pages that the program writes. They rank below the written ones.
var Generated = []string{"cli", "configuration", "facts", "fields"}

// wholeProduct are the written reference pages that belong to no one subject.
var wholeProduct = []string{"benchmarks", "built-in-alerts", "limits", "tested"}

// merged has the page that each former page is now a part of.
var merged = map[string]string{"alertmanager": "prometheus", "certificates": "access", "replies": "reference-channels", "reports": "metrics"}

// NameOf returns the name under which a file of the manual is served: that of the file, and
// reference-jobs for a subject's reference, which would otherwise share the name of its guide.
func NameOf(file string) string {
	name := strings.TrimSuffix(path.Base(file), ".md")
	isOfSubject := !slices.Contains(Generated, name) && !slices.Contains(wholeProduct, name)
	if path.Dir(file) == "reference" && isOfSubject {
		return "reference-" + name
	}
	return name
}

// files has the file of each page, by its name.
var files = sync.OnceValue(func() map[string]string {
	byName := map[string]string{Contents: Contents + ".md"}
	all, _ := fs.Glob(docs.Pages(), "*/*.md") // the pattern is valid
	for _, file := range all {
		byName[NameOf(file)] = file
	}
	return byName
})

// Names returns the names of all pages, in order.
func Names() []string { return slices.Sorted(maps.Keys(files())) }

// FileOf returns the file of a page, or "". The empty name is the table of contents.
func FileOf(name string) string { return files()[cmp.Or(merged[name], name, Contents)] }

// File returns a page's source or an image, or nil.
func File(file string) []byte {
	content, _ := fs.ReadFile(docs.Pages(), file) // nil says that it is missing
	return content
}

// Resolve returns the file that a link in another file leads to, and its anchor. The file is "" for a link
// to the source code, which an installation lacks.
func Resolve(from, link string) (file, anchor string) {
	target, anchor, _ := strings.Cut(link, "#")
	if target == "" {
		return from, anchor
	}
	file = path.Join(path.Dir(from), target)
	if !fs.ValidPath(file) {
		return "", ""
	}
	return file, anchor
}
