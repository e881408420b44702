package templates

import (
	"embed"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/futago/futago/internal/resource/yamljson"
)

// Each file is named after a version, and has the templates that are new or different in it.
// The file of a released version never changes, because sites' monitors are compared with it.
//
//go:embed shipped/*.yaml
var shippedFiles embed.FS

// firstVersion is that of the templates in the releases that recorded no origins.
const firstVersion = "1"

// history has the versions of one shipped template, the oldest first.
type history []Available

// index returns the place of a version, or -1.
func (h history) index(version string) int {
	return slices.IndexFunc(h, func(a Available) bool { return a.Version == version })
}

// shipped returns the templates that come with Futago, by name. All callers share them.
var shipped = sync.OnceValue(func() map[string]history {
	all := map[string]history{}
	for n := 1; ; n++ {
		version := strconv.Itoa(n)
		text, err := shippedFiles.ReadFile("shipped/" + version + ".yaml")
		if err != nil {
			return all
		}
		list, err := yamljson.Read[Template](text)
		if err != nil {
			panic(err) // a test reads the files
		}
		for _, t := range list {
			all[t.Name] = append(all[t.Name], available(t, version, true))
		}
	}
})

// ShippedNames returns the names of the templates that come with Futago.
var ShippedNames = sync.OnceValue(func() []string { return slices.Sorted(maps.Keys(shipped())) })
