package console

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// groupRow is a failover group on its page.
type groupRow struct {
	futago.GroupStatus
	reader futago.Role
	// alone says that a manager has not joined, or does not answer.
	alone bool
}

// Is tells how the group is.
func (g *groupRow) Is() State {
	s := lookOfPhase(g.Whole())
	switch {
	case g.State.Awaits:
		return State{"needs an operator", "bad"}
	case g.State.Host != "":
		s.Word += " on " + string(g.State.Host)
	}
	return s
}

// Copies returns both copies of the group's mirror, if it has one.
func (g *groupRow) Copies() []mirror.Copy { return mirror.Copies(&g.GroupStatus) }

func lookOfPhase(p futago.GroupPhase) State {
	look := "dim"
	switch p {
	case futago.GroupRunning:
		look = "good"
	case futago.GroupStarting, futago.GroupStopping, futago.GroupMoving:
		look = "busy"
	case futago.GroupUnheard:
		look = "fair"
	case futago.GroupBroken, futago.GroupWaiting:
		look = "bad"
	case futago.GroupStopped:
	}
	return State{string(p), look}
}

// groupChoice is something that a person can do with a group now.
type groupChoice struct {
	choice
	Value string // of the button: verb and host
}

// Choices returns what the reader can do with the group now.
func (g *groupRow) Choices() (list []groupChoice) {
	add := func(v futago.GroupVerb, host futago.MemberID, name, does string, grave bool) {
		list = append(list, groupChoice{choice{Name: name, Does: does, Grave: grave}, strings.TrimSpace(string(v) + " " + string(host))})
	}
	if !g.reader.Allows(futago.GroupOperator(g.Name)) {
		return nil
	}
	if g.BuiltIn {
		if to := g.State.Host.Peer(); to != "" && !g.alone {
			add(futago.GroupVerbMove, to, "Move to "+string(to), "Manager "+string(to)+" becomes the leader. Writes pause briefly.", true)
		}
		return list
	}
	s, broken := &g.State, g.Whole() == futago.GroupBroken
	if !s.Wanted || broken {
		add(futago.GroupVerbStart, "", "Start", "It starts on the first host that can run it.", false)
	}
	for _, h := range g.HostList() {
		isHeard := slices.ContainsFunc(g.On, func(on futago.GroupOnHostStatus) bool { return on.Host == h })
		switch {
		case !s.Wanted:
			add(futago.GroupVerbStart, h, "Start on "+string(h), "It starts there, even if it has failed there before.", false)
		case h != s.Host && isHeard:
			add(futago.GroupVerbMove, h, "Move to "+string(h), "It stops on its current host, and then starts there.", s.Host != "")
		}
	}
	if s.Wanted {
		add(futago.GroupVerbStop, "", "Stop", "It stays stopped until an operator starts it.", true)
	}
	if len(s.Failed) > 0 {
		add(futago.GroupVerbClear, "", "Clear", "Past failures are cleared, so every host is tried again.", false)
	}
	return list
}

// groupsBody is the page of all groups.
type groupsBody struct {
	Groups []groupRow
	Barred []futago.GroupHostState
}

// Defined says that people have made groups.
func (b groupsBody) Defined() bool {
	return slices.ContainsFunc(b.Groups, func(g groupRow) bool { return !g.BuiltIn })
}

func (c *console) groupsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	list, err := c.o.Services.Groups.Groups(r.Context())
	if err != nil {
		return err
	}
	hosts, err := c.o.Services.Groups.GroupHosts(r.Context())
	if err != nil {
		return err
	}
	b := groupsBody{Barred: slices.DeleteFunc(hosts, func(h futago.GroupHostState) bool { return !h.Barred })}
	status, _ := c.status.get(r.Context()) // without it, the move is offered and may be refused
	alone := slices.ContainsFunc(status.Members, func(m futago.MemberStatus) bool { return m.Member.Peer() != "" && (m.Address == "" || !m.Reachable) })
	for _, g := range list {
		b.Groups = append(b.Groups, groupRow{g, who.Role, alone})
	}
	return c.show(w, r, "groups", page{Title: "Groups", Nav: "/groups", Caller: who, Body: b})
}

// groupBody is what became of a group.
type groupBody struct {
	Name  string
	Steps []groupStep
}

type groupStep struct {
	At    time.Time
	Event uint64 // that has it; 0 for a switch
	What  string
	Fact  *futago.Fact // of What; nil for a switch
}

// stepFact returns the fact of what an event reports about a group. The report may quote a script.
func stepFact(e *futago.Event, report string) *futago.Fact {
	f := groupfact.OfEvent(&e.Trap)
	if fact.Is(f, groupfact.Report) && fact.Known(f.Cause) {
		return f.Cause
	}
	return fact.Output(report)
}

// groupPage tells what became of a group, the newest first. For the managers' own these are
// the switches.
func (c *console) groupPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	b := groupBody{Name: chi.URLParam(r, "name")}
	show := func() error {
		return c.show(w, r, "group", page{Title: "Group", Name: b.Name, Nav: "/groups", Caller: who, Body: b})
	}
	if b.Name == futago.ManagersGroup {
		list, err := c.o.Services.Cluster.Switches(r.Context(), 0, pageSize)
		if err != nil {
			return err
		}
		for _, s := range list {
			b.Steps = append(b.Steps, groupStep{At: s.At, What: briefSwitch(s)})
		}
		return show()
	}
	q := futago.GroupHistory(b.Name)
	q.Limit = 2 * pageSize
	p, err := c.o.Services.Events.Events(r.Context(), q)
	if err != nil {
		return err
	}
	for i := range p.Events {
		if what, ok := futago.GroupNews(&p.Events[i], b.Name); ok {
			b.Steps = append(b.Steps, groupStep{p.Events[i].At, p.Events[i].ID, what, stepFact(&p.Events[i], what)})
		}
	}
	return show()
}

// operateGroup does to a group what a button says.
func (c *console) operateGroup(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	verb, host, _ := strings.Cut(r.PostForm.Get("verb"), " ")
	name, word := chi.URLParam(r, "name"), futago.GroupWord{Verb: futago.GroupVerb(verb), Host: futago.MemberID(host)}
	by, err := c.o.Actor(r, r.PostForm.Get("key"), rest.GroupOperator(name, word))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	if _, err := c.o.Services.Groups.OperateGroup(ctx, by, name, word); err != nil {
		return err
	}
	http.Redirect(w, r, "/groups", http.StatusSeeOther)
	return nil
}

// Said returns the result of one of the group's monitors as a fact, so that only Futago's own is translated.
func (g groupRow) Said(monitor, result string) *futago.Fact {
	return groupfact.MonitorSaid(&g.Group, monitor, result)
}

// briefSwitch describes a switch with its whole duration, instead of that of each phase.
func briefSwitch(s futago.Switch) string {
	text := futago.Switch{From: s.From, To: s.To, Cause: s.Cause, Detail: s.Detail}.String()
	if s.Total() <= 0 {
		return text
	}
	return text + ", in " + span(s.Total().D())
}
