package clustercmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type WhatIfCmd struct{}

// Help explains the columns.
func (*WhatIfCmd) Help() string {
	return "PAUSE is how long writes and the floating address are unavailable: as measured in recent failovers, and the timing profile's target. " +
		"A second fault is one that occurs before the first is repaired.\n\n" + cli.Examples("futago what-if", "futago what-if -o json")
}

// Run prints one screen.
func (*WhatIfCmd) Run(e *cli.Env) error {
	var st futago.ClusterStatus
	return cli.Call(e, func(c *client.Client, out *futago.Forecast) (err error) {
		if *out, err = c.WhatIf(e.Ctx); err == nil && out.Redundancy == futago.RedundancySurvivesOne {
			st, _ = c.Status(e.Ctx) // without it, the warning only lacks its reasons
		}
		return err
	}, func(t *aligned.Writer, f futago.Forecast) { showForecast(t, f, st.Findings) })
}

func showForecast(t *aligned.Writer, f futago.Forecast, findings []string) {
	fmt.Fprintf(t, "%s  cluster %s, as manager %s sees it at %s\n", f.Redundancy, f.ClusterName, f.ReportedBy, f.Now.Format(time.RFC3339))
	if f.Redundancy == futago.RedundancySurvivesOne {
		fmt.Fprintln(t, "A part needs attention, so a failover may not go as shown.")
	}
	for _, text := range findings {
		fmt.Fprintf(t, "  ! %s\n", cli.Printable(text))
	}
	if f.PeerMayLead {
		fmt.Fprintf(t, "Manager %s does not answer and may be leading: run futago what-if there. The rest assumes that it has stopped.\n", f.ReportedBy.Peer())
	}
	if f.Action != "" {
		fmt.Fprintf(t, "The service has stopped: %s.\n", f.Action)
	}
	fmt.Fprintln(t)
	cli.Row(t, "IF THIS FAILS NOW", "THE SERVICE", "PAUSE", "LOST", "WHAT TO DO")
	for _, o := range f.Outcomes {
		pause := "-"
		if o.Service == futago.ServiceGoesOn {
			pause = o.Pause().String()
		}
		cli.Row(t, o.Fault, o, pause, lost(o.Lost), o.Action)
	}
	showFates(t, &f)
	if f.Action != "" || len(seconds(f.Outcomes)) == 0 {
		return // it cannot stop twice
	}
	fmt.Fprintln(t, "\nIf a second part fails before the first one is repaired:")
	cli.Row(t, "AFTER", "IT SURVIVES", "IT STOPS WITH", "LOST")
	for _, s := range seconds(f.Outcomes) {
		cli.Row(t, named(s.first), s.survives, s.stops, s.lost)
	}
}

// showFates tells which failover groups each fault moves or stops.
func showFates(t *aligned.Writer, f *futago.Forecast) {
	if len(f.Nodes) == 0 && !slices.ContainsFunc(f.Outcomes, func(o futago.Outcome) bool { return len(o.Groups) > 0 }) {
		return
	}
	fmt.Fprintln(t, "\nFailover groups that move or stop:")
	cli.Row(t, "IF THIS FAILS NOW", "GROUP", "WHAT HAPPENS TO IT")
	for _, o := range f.Outcomes {
		showFatesAfter(t, o.Fault.String(), o.Groups)
	}
	for _, n := range f.Nodes {
		showFatesAfter(t, "node "+string(n.Node), n.Groups)
	}
}

// showFatesAfter prints one row for the groups that fare alike after a fault.
func showFatesAfter(t *aligned.Writer, fault string, fates []futago.GroupFate) {
	for i, f := range fates {
		same := func(g futago.GroupFate) bool { return g.String() == f.String() }
		if slices.ContainsFunc(fates[:i], same) {
			continue
		}
		var names []string
		for _, g := range fates[i:] {
			if same(g) {
				names = append(names, g.Group)
			}
		}
		cli.Row(t, fault, strings.Join(names, ", "), cli.Printable(f.String()))
	}
}

func lost(l futago.Loss) string {
	if l == futago.LossAlone {
		return "writes acknowledged by one manager"
	}
	return string(l)
}

// second is what further faults do after any of some first ones.
type second struct {
	first                 []futago.Fault
	survives, stops, lost string
}

// seconds sums the second faults up, and puts together the first ones after which
// they do the same. What else befalls the part that has failed is left out.
func seconds(outcomes []futago.Outcome) (list []second) {
	for _, o := range outcomes {
		if o.Service != futago.ServiceGoesOn {
			continue
		}
		var survives, stops, loses []futago.Fault
		worst := futago.LossNothing // the first one's, for they are in that order
		for _, then := range o.Then {
			switch {
			case o.Fault.Member != "" && then.Fault.Member == o.Fault.Member:
				continue
			case then.Service == futago.ServiceGoesOn:
				survives = append(survives, then.Fault)
			default:
				stops = append(stops, then.Fault)
			}
			if then.Lost != futago.LossNothing {
				if loses == nil {
					worst = then.Lost
				}
				loses = append(loses, then.Fault)
			}
		}
		s := second{first: []futago.Fault{o.Fault}, survives: named(survives), stops: named(stops), lost: lost(worst)}
		if loses != nil {
			s.lost += ", if " + strings.ReplaceAll(named(loses), ", ", " or ") + " fails"
		}
		list = merged(list, s)
	}
	return list
}

func merged(list []second, s second) []second {
	for i, o := range list {
		if o.survives == s.survives && o.stops == s.stops && o.lost == s.lost {
			list[i].first = append(o.first, s.first...)
			return list
		}
	}
	return append(list, s)
}

// named is a list of faults in few words: all parts of a manager are the manager.
func named(faults []futago.Fault) string {
	var names []string
	for _, m := range []futago.MemberID{futago.MemberA, futago.MemberB, ""} {
		var parts []string
		for _, f := range faults {
			if f.Member == m {
				parts = append(parts, string(f.Part))
			}
		}
		switch {
		case m == "":
			for _, p := range parts {
				names = append(names, strings.ReplaceAll(p, "-", " "))
			}
		case len(parts) == 3:
			names = append(names, "manager "+string(m))
		case len(parts) > 0:
			names = append(names, strings.Join(parts, " or ")+" of "+string(m))
		}
	}
	if names == nil {
		return "nothing"
	}
	return strings.Join(names, ", ")
}
