package console

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Limits of the global search.
const (
	// minDeepSearch is how many bytes a text needs before the jobs within units are searched.
	minDeepSearch = 2
	searchedUnits = 2000
)

// searchedKinds are those of the global search: every kind with a form, and what has a page without one.
func searchedKinds() []string {
	list := []string{"pages", "jobs", "inner-jobs", "sessions", "alerts", "agents", "dashboards"}
	for _, s := range settings {
		list = append(list, s.Plural)
	}
	return list
}

// searched returns the candidates of one kind. A kind that cannot be read has none, so that the others are still found.
func (c *console) searched(r *http.Request, who Caller, kind string, tr formatter) (list []suggestion) {
	ctx, text := r.Context(), typed(r.URL.Query().Get("q"))
	noun := map[string]string{
		"pages": "Page", "jobs": "Job unit", "inner-jobs": "Job", "sessions": "Session", "alerts": "Alert", "agents": "Agent", "dashboards": "Dashboard", "nodes": "Node",
	}[kind]
	i := slices.IndexFunc(settings, func(s setting) bool { return s.Plural == kind })
	if noun == "" {
		noun = settings[i].Title
	}
	switch kind {
	case "pages", "jobs", "nodes", "scopes", "dashboards":
		list, _ = c.namesOfRoles(ctx, who, kind, tr)
	case "inner-jobs", "sessions", "alerts", "agents":
		for _, reader := range c.readers() {
			list = append(list, reader.stateNames(ctx, kind, text)...)
		}
		slices.SortStableFunc(list, func(a, b suggestion) int { return cmp.Compare(a.URL, b.URL) })
		list = slices.CompactFunc(list, func(a, b suggestion) bool { return a.URL == b.URL })
	default:
		list = c.searchedObjects(r, kind)
	}
	for i := range list {
		list[i].Noun = tr(noun)
	}
	return list
}

// readers returns a console for each of the caller's roles.
func (c *console) readers() (list []*console) {
	if c.o.Role == nil || len(c.o.Role.EachRole()) == 1 {
		return []*console{c}
	}
	for _, role := range c.o.Role.EachRole() {
		own := &console{o: role}
		own.agents = &shared[*roster]{ask: callRoll(role.Services), now: c.o.Now}
		own.alerts = &shared[alertList]{ask: func(ctx context.Context) (alertList, error) { return own.readAlerts(ctx, alert.Query{}) }, now: c.o.Now}
		list = append(list, own)
	}
	return list
}

// stateNames returns the things that are not configuration objects.
func (c *console) stateNames(ctx context.Context, kind, text string) (list []suggestion) {
	switch {
	case kind == "alerts" && c.reads(kind):
		open, _ := c.alerts.get(ctx)
		for _, a := range open.rows {
			name := strings.TrimSpace(a.Name + " " + a.Key)
			list = append(list, suggestion{Name: name, Detail: a.Node, URL: fmt.Sprint("/alerts/", a.ID), keywords: fmt.Sprint(a.ID)})
		}
	case kind == "agents" && c.reads(kind):
		if all, err := c.agents.get(ctx); err == nil {
			for i := range all.agents {
				if a := &all.agents[i]; len(a.Serves) == 0 { // the others are found by their nodes
					list = append(list, suggestion{Name: a.Name, Detail: a.from(), URL: link("/agents", url.Values{"search": {a.Name}})})
				}
			}
		}
	case kind == "sessions" && c.reads("jobs") && text != "":
		if s, err := c.o.Services.Jobs.Session(ctx, text); err == nil {
			list = []suggestion{{Name: s.ID, Detail: string(s.Unit), URL: "/sessions/" + url.PathEscape(s.ID)}}
		}
	case kind == "inner-jobs" && c.reads("jobs") && len(text) >= minDeepSearch:
		heads, _ := c.o.Services.Jobs.JobUnits(ctx, record.Range{})
		for _, head := range heads[:min(len(heads), searchedUnits)] {
			if unit, err := c.o.Services.Jobs.JobUnit(ctx, head.ID); err == nil {
				list = append(list, innerJobs(head.ID, unit.Jobs)...)
			}
		}
	}
	return list
}

func innerJobs(unit futago.JobID, jobs []futago.Job) (list []suggestion) {
	for i := range jobs {
		j := &jobs[i]
		own := suggestion{Name: string(j.ID), Detail: string(unit), URL: fmt.Sprintf("/jobs/%s#job-%s", unit, j.ID), keywords: strings.ToLower(j.Name)}
		list = append(append(list, own), innerJobs(unit, j.Jobs)...)
	}
	return list
}

// searchedFields say where an object points, or what it is for. Secrets are masked before they are read.
var searchedFields = []string{"address", "comment", "description", "host", "on", "servers", "title", "to", "url"}

// keywords returns the searched fields of an object, and of its members down to a depth.
func (o listedObject) keywords(depth int) string {
	var words []string
	for key, value := range o {
		var members listedObject
		switch {
		case slices.Contains(searchedFields, key):
			words = append(words, o.field(key))
		case depth > 0 && bytes.HasPrefix(value, []byte("{")) && json.Unmarshal(value, &members) == nil:
			words = append(words, members.keywords(depth-1))
		}
	}
	return strings.ToLower(strings.Join(words, "\n"))
}

func (c *console) searchedObjects(r *http.Request, plural string) (list []suggestion) {
	objects, _ := readObjects[listedObject](c, r, plural)
	for _, o := range objects {
		s := objectSuggestion(plural, o.field(cmp.Or(kindOf(plural).Describe().Key, "name")))
		s.Detail, s.keywords = oneLine(cmp.Or(o.field("description"), o.field("comment"))), o.keywords(1)
		if plural == alert.Silences.Plural {
			s.URL = silenceForm(s.Name, o.field("calendar"))
		}
		if s.Name != "" {
			list = append(list, s)
		}
	}
	return list
}
