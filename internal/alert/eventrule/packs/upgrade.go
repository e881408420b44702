package packs

import (
	"embed"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
)

// Each file has the packs as the release of its name shipped them last. Sites' rules are compared with them.
//
//go:embed earlier/*.yaml
var earlierFiles embed.FS

// versions has the forms of each shipped rule by its name, today's last. All callers share them.
var versions = sync.OnceValue(func() map[string][]eventrule.Rule {
	var all []Pack
	entries, _ := earlierFiles.ReadDir("earlier") // they are embedded
	for _, entry := range entries {
		text, _ := earlierFiles.ReadFile("earlier/" + entry.Name())
		all = append(all, read(text)...)
	}
	byName := map[string][]eventrule.Rule{}
	for _, p := range append(all, All()...) {
		for _, r := range p.Rules {
			byName[r.Name] = append(byName[r.Name], r)
		}
	}
	return byName
})

// versionsOf returns the forms of the shipped rule that a site's rule is named after, or nil.
func versionsOf(r *eventrule.Rule) []eventrule.Rule {
	list := versions()[r.Name]
	if list == nil && r.On != "" {
		return versions()[strings.TrimSuffix(r.Name, "-"+string(r.On))]
	}
	return list
}

// placed returns a shipped rule with the fields of a site's rule that say where and when it applies.
func placed(shipped eventrule.Rule, own *eventrule.Rule) eventrule.Rule {
	shipped.Name = own.Name
	shipped.On = own.On
	shipped.Set = own.Set
	shipped.Order = own.Order
	shipped.Calendar = own.Calendar
	shipped.Disabled = own.Disabled
	shipped.Description = own.Description
	shipped.Runbook = own.Runbook
	return shipped
}

// Updated returns today's form of a rule that equals an earlier one of its pack, and any other rule as it is.
func Updated(r eventrule.Rule) eventrule.Rule {
	list := versionsOf(&r)
	isUnedited := slices.ContainsFunc(list, func(shipped eventrule.Rule) bool { return reflect.DeepEqual(placed(shipped, &r), r) })
	if !isUnedited {
		return r
	}
	return placed(list[len(list)-1], &r)
}

// Upgraded is [Updated] for a stored rule. One with edits gains what ties it to polls, unless its events or key differ.
func Upgraded(r eventrule.Rule) eventrule.Rule {
	r = Updated(r)
	list := versionsOf(&r)
	if list == nil {
		return r
	}
	shipped := &list[len(list)-1]
	sameEvents := reflect.DeepEqual(r.Event, shipped.Event) && reflect.DeepEqual(r.Clear, shipped.Clear) && reflect.DeepEqual(r.Key, shipped.Key)
	if !sameEvents || r.Priority == alert.Info {
		return r
	}
	if r.Condition == "" {
		r.Condition, r.Part = shipped.Condition, shipped.Part
	}
	if r.Recovery == "" && r.Message == shipped.Message {
		r.Recovery = shipped.Recovery
	}
	return r
}
