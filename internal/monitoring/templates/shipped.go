package templates

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/yamljson"
)

//go:embed shipped.yaml
var shippedFile []byte

// Available is a template that can be applied.
type Available struct {
	Template
	Shipped  bool              `json:"shipped" doc:"It comes with Futago, and the site has none of this name."`
	Defaults map[string]string `json:"defaults" doc:"By parameter."`
}

// All returns a site's templates and the shipped ones that they do not replace, by name.
func All(site []Template) []Available {
	var all []Available
	for _, t := range site {
		all = append(all, available(t, false))
	}
	for _, a := range shipped() {
		if !slices.ContainsFunc(site, func(t Template) bool { return t.Name == a.Name }) {
			all = append(all, a)
		}
	}
	slices.SortFunc(all, func(a, b Available) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func available(t Template, shipped bool) Available {
	a := Available{t, shipped, map[string]string{}}
	for _, p := range t.Parameters {
		a.Defaults[p.Name] = t.Default(p)
	}
	return a
}

// shipped returns the templates that come with Futago. All callers share them.
var shipped = sync.OnceValue(func() (all []Available) {
	list, err := yamljson.Read[Template](shippedFile)
	if err != nil {
		panic(err) // a test reads the file
	}
	for _, t := range list {
		all = append(all, available(t, true))
	}
	return all
})

// Find returns one template of a list from [All].
func Find(all []Available, name string) (*Template, error) {
	i := slices.IndexFunc(all, func(a Available) bool { return a.Name == name })
	if i < 0 {
		return nil, unknownTemplate(all, name)
	}
	return &all[i].Template, nil
}

func unknownTemplate(all []Available, name string) error {
	refusal := invalidf("template %.64q does not exist", name)
	var names []string
	for _, a := range all {
		names = append(names, a.Name)
	}
	if meant := human.Nearest(name, names); meant != "" {
		return refusal.WithAction("did you mean %s?", meant)
	}
	return refusal.WithAction("see futago template list")
}

// ShippedNames returns the names of the templates that come with Futago.
var ShippedNames = sync.OnceValue(func() (names []string) {
	for _, t := range All(nil) {
		names = append(names, t.Name)
	}
	return names
})
