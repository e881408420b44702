package lifecycle

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// Table is the runs in the database, as one transaction sees them.
type Table interface {
	// HasRunBatch reports whether a name was used.
	HasRunBatch(name string) (bool, error)
	// InsertRuns makes one run for each node, in state ordered, with ids from first on.
	InsertRuns(first uint64, b futago.RunBatch, nodes []futago.FacilityID) error
	// Run returns a run by its name, with its output, and whether there is one.
	Run(name string) (futago.Run, bool, error)
	// PutRun replaces the state and the record of a run.
	PutRun(r *futago.Run) error
	// OpenRuns returns the names of the runs of a batch that are not over.
	OpenRuns(batch string) ([]string, error)
	// DueRuns returns the names of at most limit runs in state ordered whose time has run out.
	DueRuns(at time.Time, limit int) ([]string, error)
	// DeleteRuns removes at most limit runs that ended before a time.
	DeleteRuns(before time.Time, limit int) error
}

// Pool changes runs within the application of one log entry. Everything that it decides
// rests on the table and on its arguments.
//
// A refusal is for whoever asked, and an error is a failure of the table.
type Pool struct {
	Table Table
	// Entry is the number of the log entry.
	Entry uint64
	// Ended, when set, is told of each run that has come to a final state, once, after that
	// is in the table. It may call the pool's methods.
	Ended func(r *futago.Run) error

	given uint64 // ids of this entry
}

// Order makes a run on each of the nodes, of which there must be one at least and none
// twice.
func (p *Pool) Order(b futago.RunBatch, nodes []futago.FacilityID) (refused *futago.Error, err error) {
	if _, node := futago.CutRunName(b.Name); b.Name == "" || node != "" || len(nodes) == 0 {
		return futago.Errorf(futago.CodeInvalid, "batch %q of runs on %d nodes", b.Name, len(nodes)), nil
	}
	if p.given+uint64(len(nodes)) > futago.RunsPerEntry {
		return futago.Errorf(futago.CodeInvalid, "%d runs are too many at once", len(nodes)).
			WithAction("order at most %d together", futago.RunsPerEntry), nil
	}
	seen := make(map[futago.FacilityID]struct{}, len(nodes))
	for _, n := range nodes {
		if _, twice := seen[n]; twice || n == "" {
			return futago.Errorf(futago.CodeInvalid, "node %q stands twice in batch %s, or has no name", n, b.Name), nil
		}
		seen[n] = struct{}{}
	}
	if used, err := p.Table.HasRunBatch(b.Name); used || err != nil {
		return futago.Errorf(futago.CodeConflict, "the name %s was used for other runs", b.Name).WithAction("choose a new one"), err
	}
	first := futago.RunID(p.Entry, p.given)
	p.given += uint64(len(nodes))
	return nil, p.Table.InsertRuns(first, b, nodes)
}

// Start answers an agent that asks whether it may start a run. It may when there is no
// refusal.
func (p *Pool) Start(s *futago.RunStart, at time.Time) (refused *futago.Error, err error) {
	return p.change(s.Run, func(r *futago.Run) (bool, *futago.Error) { return Start(r, s, at) })
}

// End takes a result that an agent reports. A repetition changes nothing.
func (p *Pool) End(res *futago.RunResult, at time.Time) (refused *futago.Error, err error) {
	return p.change(res.Run, func(r *futago.Run) (bool, *futago.Error) { return End(r, res, at) })
}

// Stop stops a run, or all of a batch that are not over. By force, it also ends those
// whose agents have not reported: as indeterminate.
func (p *Pool) Stop(name string, at time.Time, by string, force bool) (refused *futago.Error, err error) {
	names := []string{name}
	if batch, node := futago.CutRunName(name); node == "" {
		if names, err = p.Table.OpenRuns(batch); err != nil {
			return nil, err
		}
		if len(names) == 0 {
			used, err := p.Table.HasRunBatch(batch)
			if used || err != nil {
				return nil, err
			}
			return unknown(name), nil
		}
	}
	for _, n := range names {
		refused, err := p.change(n, func(r *futago.Run) (bool, *futago.Error) {
			s := futago.RunStop{ID: futago.RunID(p.Entry, p.given), At: at, By: by, Force: force}
			changed := stop(r, s)
			if changed {
				p.given++
			}
			return changed, nil
		})
		if refused != nil || err != nil {
			return refused, err
		}
	}
	return nil, nil
}

// Tidy ends orders whose time has run out, and removes runs that ended before a time; at
// most limit of each.
func (p *Pool) Tidy(at, before time.Time, limit int) error {
	due, err := p.Table.DueRuns(at, limit)
	if err != nil {
		return err
	}
	for _, n := range due {
		if _, err := p.change(n, func(r *futago.Run) (bool, *futago.Error) { return expire(r, at), nil }); err != nil {
			return err
		}
	}
	return p.Table.DeleteRuns(before, limit)
}

// change reads a run, lets f change it, and stores it. Each run is read at its turn, for
// Ended may have changed it meanwhile.
func (p *Pool) change(name string, f func(*futago.Run) (changed bool, refused *futago.Error)) (*futago.Error, error) {
	r, found, err := p.Table.Run(name)
	if err != nil {
		return nil, err
	}
	if !found {
		return unknown(name), nil
	}
	was := r.State
	changed, refused := f(&r)
	if !changed {
		return refused, nil
	}
	if err := p.Table.PutRun(&r); err != nil {
		return nil, err
	}
	if p.Ended != nil && r.State.Over() && !was.Over() {
		err = p.Ended(&r)
	}
	return refused, err
}

func unknown(name string) *futago.Error {
	return futago.Errorf(futago.CodeNotFound, "run %q does not exist", name).WithAction("see futago runs; those that ended long ago are removed")
}
