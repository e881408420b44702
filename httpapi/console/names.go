package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

const maxSuggestions = 30

// suggestion is an entry of a picker or of the global search.
type suggestion struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Detail string `json:"detail"`
	URL    string `json:"url"`
	// Noun names its kind for the reader, in the results of the global search.
	Noun string `json:"noun,omitempty"`
	// Mark says that a node is silenced.
	Mark string `json:"mark,omitempty"`

	keywords string
	rank     int
}

// namesPart lists what matches q: the exact name first, then names that start with it.
func (c *console) namesPart(w http.ResponseWriter, r *http.Request, who Caller) error {
	v, found := r.URL.Query(), []suggestion{}
	text := strings.ToLower(typed(v.Get("q")))
	words := searchWords(text)
	wanted := slices.Compact(slices.Sorted(strings.SplitSeq(v.Get("kinds"), ",")))
	everything := slices.Contains(wanted, "everything")
	if everything {
		wanted = searchedKinds()
	}
	for _, kind := range wanted {
		var list []suggestion
		var err error
		if everything {
			list = c.searched(r, who, kind, formatterOf(w))
		} else {
			list, err = c.namesOfRoles(r.Context(), who, kind, formatterOf(w))
		}
		if err != nil {
			return err
		}
		for _, s := range list {
			switch name := strings.ToLower(s.Name); {
			case name == text:
			case strings.HasPrefix(name, text):
				s.rank = 2
			case has(name+"\n"+strings.ToLower(s.Detail)+"\n"+s.keywords, words):
				s.rank = 4
			default:
				continue
			}
			if kind == "nodes" || kind == "alerts" { // there are so many that they would hide the rest
				s.rank++
			}
			s.Kind, s.Detail = kind, plain(s.Detail)
			found = append(found, s)
		}
	}
	slices.SortStableFunc(found, func(a, b suggestion) int {
		if text == "" { // pages keep the order of the menu
			return cmp.Compare(a.rank, b.rank)
		}
		return cmp.Or(cmp.Compare(a.rank, b.rank), compareNames(a.Name, b.Name))
	})
	found = found[:min(len(found), maxSuggestions)]
	marks := c.marksOfNodes(r, who)
	for i := range found {
		if everything && found[i].Kind == "nodes" {
			for _, badge := range marks.SilenceOf(found[i].Name).Badges() {
				found[i].Mark = formatterOf(w)(badge.Word())
			}
		}
	}
	return writeJSON(w, found)
}

// namesOfRoles joins what each of the caller's roles may read.
func (c *console) namesOfRoles(ctx context.Context, who Caller, kind string, tr formatter) (all []suggestion, _ error) {
	account := c.o.Role
	if account == nil || kind == "pages" {
		return c.namesOf(ctx, who, kind, tr)
	}
	for _, role := range account.EachRole() {
		list, err := (&console{o: role}).namesOf(ctx, who, kind, tr)
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	slices.SortFunc(all, func(a, b suggestion) int { return cmp.Compare(a.Name, b.Name) })
	return slices.CompactFunc(all, func(a, b suggestion) bool { return a.Name == b.Name }), nil
}

// namesOf returns nothing for a kind that is unknown or that the caller may not read.
func (c *console) namesOf(ctx context.Context, who Caller, kind string, tr formatter) (list []suggestion, _ error) {
	switch kind {
	case "pages":
		for _, s := range (page{Caller: who, console: c}).Sections() {
			list = append(list, suggestion{Name: tr(s.Name), URL: s.Pages[0].Path, keywords: strings.ToLower(s.Name)})
			for _, p := range s.Pages[1:] {
				list = append(list, suggestion{Name: tr(p.Name), Detail: tr(s.Name), URL: p.Path, keywords: strings.ToLower(p.Name) + " " + keywordsOf(p.Path, tr)})
			}
		}
		return append(list, c.settingNames(who, tr)...), nil
	case "nodes", "scopes":
		return c.facilityNames(ctx, kind)
	case "jobs":
		if !c.reads(kind) {
			return nil, nil
		}
		units, err := c.o.Services.Jobs.JobUnits(ctx, record.Range{})
		for _, u := range units {
			list = append(list, suggestion{Name: string(u.ID), Detail: u.Name, URL: "/jobs/" + string(u.ID)})
		}
		return list, err
	case "triggers":
		reader := c.o.Services.Jobs
		if !c.reads(kind) {
			return nil, nil
		}
		triggers, err := reader.Triggers(ctx, record.Range{})
		for i := range triggers {
			list = append(list, objectSuggestion(kind, triggers[i].Name))
		}
		return list, err
	case "roles":
		for _, role := range []futago.Role{futago.RoleViewer, futago.RoleOperator, futago.RoleAdmin} {
			list = append(list, suggestion{Name: string(role)})
		}
	}
	stored, err := c.objectNames(ctx, kind)
	return append(list, stored...), err
}

// keywordsOf returns other words under which people look for a page.
func keywordsOf(path string, tr formatter) string {
	english := map[string]string{"/silences": "Maintenance", "/profile": "Password"}[path]
	if i := slices.IndexFunc(settings, func(s setting) bool { return s.Nav == path }); i >= 0 && english == "" {
		english = settings[i].About
	}
	return strings.ToLower(english) + " " + tr(english)
}

// settingNames returns the pages that are not in the sidebar.
func (c *console) settingNames(who Caller, tr formatter) (list []suggestion) {
	for _, s := range settings {
		if s.Nav == "" && c.showsSetting(who, s) {
			keywords := strings.ToLower(s.Title + " " + s.About + " " + tr(s.About))
			list = append(list, suggestion{Name: tr(s.Title), Detail: tr("Settings"), URL: "/config?kind=" + s.Plural, keywords: keywords})
		}
	}
	return append(list, suggestion{Name: tr("Profile and password"), URL: "/profile", keywords: "profile " + keywordsOf("/profile", tr)})
}

func (c *console) facilityNames(ctx context.Context, kind string) (list []suggestion, _ error) {
	x, err := c.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return nil, err
	}
	if kind == "scopes" {
		for _, s := range x.Scopes() {
			list = append(list, suggestion{Name: string(s.ID), Detail: s.Name, URL: "/nodes?scope=" + string(s.ID)})
		}
		return list, nil
	}
	for _, n := range x.Members(futago.ScopeAll) {
		list = append(list, suggestion{Name: string(n.ID), Detail: n.Name, URL: "/nodes/" + string(n.ID), keywords: textOfNode(n)})
	}
	return list, nil
}

func (c *console) objectNames(ctx context.Context, plural string) (list []suggestion, _ error) {
	lister := c.o.Services.Objects
	i := slices.IndexFunc(kinds.Generic, func(k resource.Kind) bool { return k.Describe().Plural == plural })
	if i < 0 || !c.reads(plural) {
		return nil, nil
	}
	objects, err := lister.ListObjects(ctx, kinds.Generic[i], record.Range{})
	for _, o := range objects {
		list = append(list, objectSuggestion(plural, o.Name))
	}
	return list, err
}

func objectSuggestion(plural, name string) suggestion {
	if plural == "monitors" || plural == "calendars" || plural == "dashboards" {
		return suggestion{Name: name, URL: "/" + plural + "/" + url.PathEscape(name)}
	}
	return suggestion{Name: name, URL: link("/config", url.Values{"kind": {plural}, "name": {name}})}
}
