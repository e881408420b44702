package triggercmd

import (
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type triggerPlanCmd struct {
	For  time.Duration     `help:"Length of the plan, from now." default:"24h" placeholder:"DURATION"`
	On   string            `name:"day" help:"On this day, by this host's clock." placeholder:"YYYY-MM-DD"`
	Node futago.FacilityID `help:"Only the units that have a job on this node."`
}

// Help shows examples.
func (*triggerPlanCmd) Help() string {
	return "On a terminal, a trigger's frequent starts are folded into one row. A pipe gets all of them.\n\n" +
		cli.Examples("futago trigger plan", "futago trigger plan --for 2h --node db2", "futago trigger plan --day 2027-01-31 -o json")
}

// maxPlanParts bounds what is asked for, in parts of a thousand.
const maxPlanParts = 50

// Run shows the plan.
func (c *triggerPlanCmd) Run(e *cli.Env) error {
	from := time.Now()
	until := from.Add(c.For)
	if c.On != "" {
		day, err := cli.ParseDay(c.On)
		if err != nil {
			return err
		}
		if day.Before(from) {
			fmt.Fprintf(e.Err, "Note: past times follow from the triggers as they are now, and are no record. For what ran, see futago sessions --from %s --to %[1]s\n", day.Format(time.DateOnly))
		}
		from, until = day, day.AddDate(0, 0, 1)
	}
	return cli.Call(e, func(cl *client.Client, out *futago.TriggerPlan) (err error) {
		out.Starts, out.Next = []futago.PlannedStart{}, from
		for part := 0; part < maxPlanParts && !out.Next.IsZero(); part++ {
			p, err := cl.PlanTriggers(e.Ctx, out.Next, until)
			if err != nil {
				return err
			}
			out.Starts, out.Next = append(out.Starts, p.Starts...), p.Next
		}
		if c.Node != "" {
			out.Starts, err = startsOn(e, cl, c.Node, out.Starts)
		}
		return err
	}, func(t *aligned.Writer, p futago.TriggerPlan) {
		cli.Row(t, "TIME", "TRIGGER", "STARTS", "PROBLEM")
		for _, line := range planRows(p.Starts, cli.TerminalWidth(e.Out) > 0) {
			cli.Row(t, cli.Shortly(line.At), line.Trigger, what(line.Unit, line.Job)+line.repeats(), cli.Printable(noteOnStart(line.PlannedStart)))
		}
		if !p.Next.IsZero() {
			cli.Row(t, "and more from "+cli.Shortly(p.Next)+" on")
		}
	})
}

func noteOnStart(s futago.PlannedStart) string {
	change := changeIn(s, time.Local)
	switch s.Problem {
	case "":
		return change
	case "cancelled", "moved": // the change says those
		if change != "" {
			return "will not run: " + change
		}
	default:
		if change != "" {
			return "will not run: " + change + "; " + s.Problem
		}
	}
	return s.Problem
}

// planRow is a start, and the later ones that are folded into it.
type planRow struct {
	futago.PlannedStart
	more int
	last time.Time
}

func (r *planRow) repeats() string {
	if r.more == 0 {
		return ""
	}
	return fmt.Sprintf(", and %d more until %s", r.more, r.last.Local().Format("Mon 15:04"))
}

// maxUnfolded is how many starts of a trigger each keep their own row.
const maxUnfolded = 7

// planRows returns a row for each start. With fold, a trigger's many equal starts share one.
func planRows(starts []futago.PlannedStart, fold bool) (rows []*planRow) {
	type sort struct{ trigger, note string }
	counts, first := map[sort]int{}, map[sort]*planRow{}
	for _, s := range starts {
		counts[sort{s.Trigger, noteOnStart(s)}]++
	}
	for _, s := range starts {
		key := sort{s.Trigger, noteOnStart(s)}
		if r := first[key]; r != nil && fold && counts[key] > maxUnfolded {
			r.more, r.last = r.more+1, s.At
			continue
		}
		first[key] = &planRow{PlannedStart: s}
		rows = append(rows, first[key])
	}
	return rows
}

// startsOn keeps the starts that run a job on a node, also through nested units.
func startsOn(e *cli.Env, cl *client.Client, node futago.FacilityID, starts []futago.PlannedStart) ([]futago.PlannedStart, error) {
	if err := cli.KnownNode(e, cl, node); err != nil {
		return nil, err
	}
	f := nodeFilter{Env: e, client: cl, node: node, units: map[[2]futago.JobID]bool{}, places: map[string]bool{}}
	starts = slices.DeleteFunc(starts, func(s futago.PlannedStart) bool { return !f.reaches(s.Unit, s.Job) })
	return starts, f.err
}

// nodeFilter finds out what runs on a node. It keeps the first error.
type nodeFilter struct {
	*cli.Env
	client *client.Client
	node   futago.FacilityID
	units  map[[2]futago.JobID]bool // by unit and job
	places map[string]bool          // by node or scope
	err    error
}

func (f *nodeFilter) keep(err error) {
	if f.err == nil && futago.CodeOf(err) != futago.CodeNotFound {
		f.err = err
	}
}

func (f *nodeFilter) reaches(unit, job futago.JobID) bool {
	key := [2]futago.JobID{unit, job}
	if _, known := f.units[key]; !known {
		f.units[key] = false // ends a cycle
		u, err := f.client.JobUnit(f.Ctx, unit)
		f.keep(err)
		f.units[key] = err == nil && f.runsThere(&u.Job, job)
	}
	return f.units[key]
}

// runsThere looks at a job and those within it. If only is set, it looks at that part alone.
func (f *nodeFilter) runsThere(j *futago.Job, only futago.JobID) bool {
	if j.ID == only {
		only = ""
	}
	if slices.ContainsFunc(j.Jobs, func(inner futago.Job) bool { return f.runsThere(&inner, only) }) {
		return true
	}
	switch {
	case only != "":
		return false
	case j.Start != nil:
		return f.reaches(j.Start.Unit, j.Start.Job)
	case j.Transfer != nil && f.contains(string(j.Transfer.From)):
		return true
	}
	return j.On != "" && f.contains(j.On)
}

// contains reports whether a place has the node. One that a variable names may have it.
func (f *nodeFilter) contains(place string) bool {
	if !futago.FacilityID(place).Valid() {
		return true
	}
	if _, known := f.places[place]; !known {
		var members []cli.NamedObject
		f.keep(f.client.Get(f.Ctx, "/api/v1/nodes", url.Values{"scope": {place}}, &members))
		f.places[place] = slices.ContainsFunc(members, func(n cli.NamedObject) bool { return n.ID == f.node })
	}
	return f.places[place]
}
