package groupcmd

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type groupsWhyCmd struct {
	groupArg
	Limit int `short:"n" default:"20" help:"Maximum number of state transitions."`
}

// groupStep is a step of a group as people read it.
type groupStep struct {
	At    time.Time `json:"at"`
	Event uint64    `json:"event,omitempty"`
	What  string    `json:"what"`
}

// Run lists the steps. Those of the managers' own group are the switches, as futago why has them.
func (c *groupsWhyCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]groupStep) error {
		*out = []groupStep{}
		if c.Name == futago.ManagersGroup {
			list, err := cl.Switches(e.Ctx, 0, c.Limit)
			for _, s := range list {
				*out = append(*out, groupStep{At: s.At, What: cli.DescribeSwitch(s, false)})
			}
			return err
		}
		steps, err := c.history(e, cl)
		*out = steps
		return err
	}, func(t *aligned.Writer, steps []groupStep) {
		if len(steps) == 0 {
			cli.Row(t, "No history is recorded for group "+c.Name+".")
		}
		slices.SortStableFunc(steps, func(a, b groupStep) int { return b.At.Compare(a.At) }) // a host's events may be recorded late
		for _, s := range steps {
			cli.Row(t, s.At.Local().Format(time.DateTime), cli.Printable(s.What))
		}
	})
}

// history returns the group's transitions, and the events of its hosts since the oldest of them.
func (c *groupsWhyCmd) history(e *cli.Env, cl *client.Client) ([]groupStep, error) {
	steps, err := c.search(e, cl, futago.GroupHistory(c.Name), func(ev *futago.Event) (string, bool) { return futago.GroupNews(ev, c.Name) })
	if err != nil || len(steps) == 0 {
		return steps, err
	}
	g, err := c.status(e, cl)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound { // a removed group still has a history
		return nil, err
	}
	pair := groupdef.PairOf(&g)
	oldest := steps[len(steps)-1].Event
	bars, err := c.search(e, cl, futago.EventQuery{Kinds: []futago.Kind{futago.KindInternal}, Text: futago.GroupTopic + " host", After: oldest}, func(ev *futago.Event) (string, bool) {
		f := groupfact.OfEvent(&ev.Trap)
		return ev.Trap.Message, fact.Is(f, groupfact.HostReport) && pair.Has(futago.MemberID(fact.Arg(f, "host")))
	})
	steps = append(steps, bars...)
	slices.SortFunc(steps, func(a, b groupStep) int { return cmp.Compare(b.Event, a.Event) })
	return steps[:min(len(steps), c.Limit)], err
}

// search returns the newest events of a query that describe accepts.
func (c *groupsWhyCmd) search(e *cli.Env, cl *client.Client, q futago.EventQuery, describe func(*futago.Event) (string, bool)) ([]groupStep, error) {
	steps := []groupStep{}
	q.Limit = min(2*c.Limit, futago.MaxPage)
	for {
		p, err := cl.Events(e.Ctx, q)
		if err != nil {
			return nil, err
		}
		for i := range p.Events {
			if what, ok := describe(&p.Events[i]); ok && len(steps) < c.Limit {
				steps = append(steps, groupStep{p.Events[i].At, p.Events[i].ID, what})
			}
		}
		q.Before = p.Next
		if p.Next == 0 || len(steps) >= c.Limit {
			return steps, nil
		}
	}
}
