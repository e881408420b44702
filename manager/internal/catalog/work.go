package catalog

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/kinds"
	workledger "github.com/futago/futago/manager/internal/ledger"
)

// effectsOnWork names the unfinished work that a change of job units gives up, and the files that outlive their trigger.
func (e Editor) effectsOnWork(ctx context.Context, writes []record.Doc) (notes []string, _ error) {
	unfinished := sync.OnceValues(func() ([]work.UnfinishedWork, error) { return workledger.Ledger{Replica: e.Replica}.List(ctx, "") })
	for _, w := range writes {
		if w.Class == kinds.Triggers.Class && w.Value != nil {
			twins, err := e.twinsOf(ctx, w)
			if err != nil {
				return nil, err
			}
			notes = append(notes, twins...)
		}
		removesTrigger := w.Class == kinds.Triggers.Class && w.Value == nil
		if !removesTrigger && w.Class != kinds.JobUnits.Class {
			continue
		}
		list, err := unfinished()
		if err != nil {
			return nil, err
		}
		var said *futago.Fact
		if removesTrigger {
			said = work.FilesOfTrigger(list, w.Name)
		} else if said, err = e.givenUpWith(ctx, list, w); err != nil {
			return nil, err
		}
		if said != nil {
			notes = append(notes, fact.Text(said))
		}
	}
	return notes, nil
}

// twinsOf warns of the stored triggers that take the same files as a new one.
func (e Editor) twinsOf(ctx context.Context, w record.Doc) (notes []string, _ error) {
	var added futago.Trigger
	if err := json.Unmarshal(w.Value, &added); err != nil || added.File == nil || added.Disabled {
		return nil, err
	}
	stored, err := e.Replica.Store.Triggers(ctx)
	if slices.ContainsFunc(stored, func(t futago.Trigger) bool { return t.Name == added.Name }) {
		return nil, err
	}
	for _, t := range stored {
		sameFiles := t.File != nil && t.File.On == added.File.On && t.File.Path == added.File.Path
		if sameFiles && !t.Disabled {
			notes = append(notes, fact.Text(owed.AlsoWatched.New(t.Name, t.File.Path)))
		}
	}
	return notes, err
}

// givenUpWith names the work of a unit that is removed, or what is owed of the jobs that it loses.
func (e Editor) givenUpWith(ctx context.Context, all []work.UnfinishedWork, unit record.Doc) (*futago.Fact, error) {
	list := slices.DeleteFunc(slices.Clone(all), func(w work.UnfinishedWork) bool { return w.ID == "" || string(w.Unit) != unit.Name })
	if unit.Value == nil {
		return e.lostWithUnit(ctx, list, futago.JobID(unit.Name))
	}
	var next futago.JobUnit
	if len(list) == 0 || json.Unmarshal(unit.Value, &next) != nil {
		return nil, nil //nolint:nilnil,nilerr // nothing is owed, or the commit reports the error
	}
	stays := work.Leaves(&next.Job)
	var jobs []futago.JobID
	var affected []work.UnfinishedWork
	for _, w := range list {
		lost := slices.DeleteFunc(w.JobsLeft(), func(id futago.JobID) bool { return slices.Contains(stays, id) })
		if len(lost) > 0 {
			jobs = append(jobs, lost...)
			affected = append(affected, w)
		}
	}
	slices.Sort(jobs)
	if affected == nil {
		return nil, nil //nolint:nilnil // nothing is given up
	}
	said := work.GivenUp(affected, slices.Compact(jobs)...)
	stored, err := e.Replica.Store.JobUnit(ctx, next.ID)
	had := work.Leaves(&stored.Job)
	added := slices.DeleteFunc(stays, func(id futago.JobID) bool { return slices.Contains(had, id) })
	if len(added) > 0 {
		said = fact.All(said, owed.RunsNewJobs.New(work.Names(added)))
	}
	return said, err
}

func (e Editor) lostWithUnit(ctx context.Context, list []work.UnfinishedWork, unit futago.JobID) (*futago.Fact, error) {
	page, err := e.Replica.Store.Sessions(ctx, futago.SessionQuery{Unit: unit, Limit: 10})
	hadDays := slices.ContainsFunc(page.Sessions, func(h futago.SessionHead) bool { return !h.Trigger.Due.IsZero() && h.Trigger.Run == "" })
	if !hadDays {
		return work.GivenUp(list), err
	}
	return fact.All(work.GivenUp(list), owed.ForgetsDays.New(unit)), err
}
