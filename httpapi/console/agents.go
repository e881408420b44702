package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
)

// roster is all agents, the worst first, made for many pages.
type roster struct {
	agents []agentRow
	text   []string // of each, to search in
	count  [4]int   // by grade
	// serving has the agents that serve a node.
	serving map[futago.FacilityID][]*agentRow
}

// agentRow is an agent in a list.
type agentRow struct {
	futago.AgentStatus
	Grade int
}

// Grades of agents.
const (
	agentAway  = iota // it is not connected
	agentIdle         // it serves no node
	agentNoted        // it serves, and something is wrong
	agentWell
)

// Is tells how the agent is.
func (a *agentRow) Is() State {
	return [...]State{{"not connected", "bad"}, {"no node", "poor"}, {"warning", "fair"}, {"healthy", "good"}}[a.Grade]
}

// Host is what its host is called, where its name says something else.
func (a *agentRow) Host() string {
	if len(a.HostNames) == 0 || strings.EqualFold(a.HostNames[0], a.Name) {
		return ""
	}
	return a.HostNames[0]
}

func gradeOf(a *futago.AgentStatus) int {
	switch {
	case !a.Connected:
		return agentAway
	case len(a.Serves) == 0:
		return agentIdle
	case a.Problem != "":
		return agentNoted
	}
	return agentWell
}

// callRoll returns what asks for all agents.
func callRoll(b Backend) func(context.Context) (*roster, error) {
	return func(ctx context.Context) (*roster, error) {
		list, err := b.Agents(ctx)
		r := &roster{agents: make([]agentRow, len(list)), text: make([]string, len(list)), serving: make(map[futago.FacilityID][]*agentRow, len(list))}
		for i, a := range list {
			r.agents[i] = agentRow{a, gradeOf(&a)}
		}
		slices.SortStableFunc(r.agents, func(a, b agentRow) int { return cmp.Compare(a.Grade, b.Grade) })
		for i := range r.agents {
			a := &r.agents[i]
			r.count[a.Grade]++
			r.text[i] = textOf(a)
			for _, n := range a.Serves {
				r.serving[n] = append(r.serving[n], a)
			}
		}
		return r, err
	}
}

func textOf(a *agentRow) string {
	parts := append([]string{a.Name, a.Problem, a.Version, string(a.Platform)}, a.HostNames...)
	for _, n := range a.Serves {
		parts = append(parts, string(n))
	}
	for _, x := range a.Addresses {
		parts = append(parts, x.String())
	}
	if a.Address.IsValid() {
		parts = append(parts, a.Address.String())
	}
	return strings.ToLower(strings.Join(parts, "\n"))
}

// has reports whether a text in lower case has all words of a search, which is too.
func has(text string, words []string) bool {
	for _, w := range words {
		if !strings.Contains(text, w) {
			return false
		}
	}
	return true
}

// pager is a part of a list of which all is known.
type pager struct {
	From, To, All    int // the first that is shown, from 1, the last, and how many there are
	Earlier, Further string
}

// paged is how many entries such a page has.
const paged = 100

// turn finds the part of a list of n that a query asks for.
func turn(path string, v url.Values, n int) (p pager) {
	last := max(0, (n-1)/paged)
	at, _ := strconv.Atoi(v.Get("page")) // 0 when it is none: the first
	at = min(max(at, 0), last)
	to := func(page int) string {
		w := url.Values{}
		for k := range v {
			if s := typed(v.Get(k)); (s != "" || k == "resolved") && k != "page" {
				w.Set(k, s)
			}
		}
		if page > 0 {
			w.Set("page", strconv.Itoa(page))
		}
		return link(path, w)
	}
	p.All, p.To = n, min(n, (at+1)*paged)
	p.From = min(at*paged+1, p.To)
	if at > 0 {
		p.Earlier = to(at - 1)
	}
	if at < last {
		p.Further = to(at + 1)
	}
	return p
}

// part returns what a page shows of a list.
func part[T any](list []T, p pager) []T { return list[max(p.From-1, 0):p.To] }

// agentsBody is the list of agents.
type agentsBody struct {
	Search string
	// Away, Idle, Noted and Well are how many there are of each grade.
	Away, Idle, Noted, Well int
	pager
	Agents  []*agentRow
	Problem *futago.Error // why there are none
}

func (c *console) agentsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	v := r.URL.Query()
	b := agentsBody{Search: typed(v.Get("search"))}
	all, err := c.agents.get(r.Context())
	if err != nil {
		b.Problem = asError(err)
	}
	if all != nil {
		words := strings.Fields(strings.ToLower(b.Search))
		for i := range all.agents {
			if has(all.text[i], words) {
				b.Agents = append(b.Agents, &all.agents[i])
			}
		}
		b.Away, b.Idle, b.Noted, b.Well = all.count[agentAway], all.count[agentIdle], all.count[agentNoted], all.count[agentWell]
	}
	b.pager = turn("/agents", v, len(b.Agents))
	b.Agents = part(b.Agents, b.pager)
	return c.show(w, r, "agents", page{Title: "Agents", Nav: "/agents", Caller: who, Body: b})
}
