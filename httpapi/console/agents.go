package console

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// roster is all agents, the worst first, made for many pages.
type roster struct {
	agents []agentRow
	count  [4]int // by grade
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

// silentOf returns the agents that are not connected, and may serve a node.
func (r *roster) silentOf(node futago.FacilityID) (silent []*agentRow) {
	for i := range r.agents[:r.count[agentAway]] {
		a := &r.agents[i]
		if slices.Contains(a.MayServe, node) {
			silent = append(silent, a)
		}
	}
	return silent
}

// callRoll returns what asks for all agents.
func callRoll(b service.Services) func(context.Context) (*roster, error) {
	return func(ctx context.Context) (*roster, error) {
		list, err := b.Agents.Agents(ctx)
		r := &roster{agents: make([]agentRow, len(list)), serving: make(map[futago.FacilityID][]*agentRow, len(list))}
		for i, a := range list {
			r.agents[i] = agentRow{a, gradeOf(&a)}
		}
		slices.SortStableFunc(r.agents, func(a, b agentRow) int { return cmp.Or(cmp.Compare(a.Grade, b.Grade), compareNames(a.Name, b.Name)) })
		for i := range r.agents {
			a := &r.agents[i]
			r.count[a.Grade]++
			for _, n := range a.Serves {
				r.serving[n] = append(r.serving[n], a)
			}
		}
		return r, err
	}
}

// agentsBody is the list of agents.
type agentsBody struct {
	// Away, Idle, Noted and Well are how many there are of each grade.
	Away, Idle, Noted, Well int
	Table                   *table[*agentRow]
	Problem                 *futago.Error // why there are none
}

func agentColumns(r *http.Request) []column[*agentRow] {
	return []column[*agentRow]{
		{Key: "state", Title: "State", Translated: true, Text: func(a *agentRow) string { return a.Is().Word }, Number: func(a *agentRow) float64 { return float64(agentWell - a.Grade) }},
		{Key: "agent", Title: "Agent", Text: func(a *agentRow) string { return a.Name }},
		{Key: "nodes", Title: "Nodes", Text: func(a *agentRow) string { return strings.Trim(fmt.Sprint(a.Serves), "[]") }},
		timeColumn(r, "since", "Since", 1, func(a *agentRow) time.Time { return a.Since }),
		{Key: "version", Title: "Version", Text: func(a *agentRow) string { return a.Version }},
		{Key: "clock_offset", Title: "Clock", Class: "n", Number: (*agentRow).clockOffset},
		{Key: "from", Title: "Address", Text: (*agentRow).from},
		{Key: "problem", Title: "Problem", Translated: true, Text: func(a *agentRow) string { return a.Problem }},
		{Key: "platform", Text: func(a *agentRow) string { return string(a.Platform) }},
		{Key: "host_names", Text: func(a *agentRow) string { return strings.Join(a.HostNames, " ") }},
		{Key: "addresses", Text: func(a *agentRow) string { return strings.Trim(fmt.Sprint(a.Addresses), "[]") }},
	}
}

// clockOffset is in seconds, or NaN if this leader has not measured it.
func (a *agentRow) clockOffset() float64 {
	if a.Since.IsZero() {
		return math.NaN()
	}
	return a.ClockOffset.D().Seconds()
}

func (a *agentRow) from() string {
	if !a.Address.IsValid() {
		return ""
	}
	return a.Address.String()
}

func (c *console) agentsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	all, err := c.agents.get(r.Context())
	b := agentsBody{Problem: shownError(err)}
	var rows []*agentRow
	if all != nil {
		for i := range all.agents {
			rows = append(rows, &all.agents[i])
		}
		b.Away, b.Idle, b.Noted, b.Well = all.count[agentAway], all.count[agentIdle], all.count[agentNoted], all.count[agentWell]
	}
	b.Table = newTable(r, rows, "", agentColumns(r)...)
	if wantsCSV(r) {
		if err != nil {
			return err
		}
		return b.Table.writeCSV(w, "agents")
	}
	return c.show(w, r, "agents", page{Title: "Agents", Nav: "/agents", Caller: who, Body: b})
}
