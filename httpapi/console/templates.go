package console

import (
	"embed"
	"html/template"
	"slices"
	"strings"
	"sync"
)

//go:embed templates
var templateFiles embed.FS

// templateNames returns the files that every page includes, and those of the pages.
func templateNames() (common, pages []string) {
	files, _ := templateFiles.ReadDir("templates") // it is embedded
	for _, file := range files {
		switch name, ok := strings.CutSuffix(file.Name(), ".html"); {
		case !ok:
		case name == "layout" || name == "work" || strings.HasPrefix(name, "parts"):
			common = append(common, name)
		default:
			pages = append(pages, name)
		}
	}
	return common, pages
}

// parsePage parses the page's own file last, so that it overrides the layout's blocks.
// The set has the name of the page.
func parsePage(name string, read func(file string) string, extra template.FuncMap) *template.Template {
	set := template.New(pagePrefix + name).Funcs(funcs).Funcs(extra)
	common, _ := templateNames()
	for _, file := range slices.Concat(common, []string{name}) {
		template.Must(set.New(file + ".html").Parse(read(file)))
	}
	return set
}

const pagePrefix = "page:"

// templateCache holds the pages of one language that have been used. All roles share it.
type templateCache struct{ sets sync.Map }

func (c *templateCache) get(name string, read func(string) string, extra template.FuncMap) *template.Template {
	cached, _ := c.sets.Load(name)
	set, found := cached.(*template.Template)
	if !found {
		set = parsePage(name, read, extra)
		c.sets.Store(name, set)
	}
	return set
}

var englishPages templateCache

// templatesOf returns the English templates of a page. [console.write] translates them.
func templatesOf(name string) *template.Template { return englishPages.get(name, source, nil) }
