package catalog

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	workledger "github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
)

// warningsOfTriggers names the triggers that a change adds, and that watch another's files.
func (e Editor) warningsOfTriggers(ctx context.Context, writes []record.Doc) (notes []string, _ error) {
	for _, w := range writes {
		if w.Class != kinds.Triggers.Class || w.Value == nil {
			continue
		}
		var next futago.Trigger
		if err := json.Unmarshal(w.Value, &next); err != nil {
			return nil, err
		}
		_, err := e.Replica.Store.Trigger(ctx, w.Name)
		if futago.CodeOf(err) == futago.CodeNotFound {
			var twins []string
			twins, err = e.twinsOf(ctx, &next)
			notes = append(notes, twins...)
		}
		if err != nil {
			return nil, err
		}
	}
	return notes, nil
}

// findWork finds the unfinished work that a change of job units gives up, and the files that outlive their trigger.
func (x *aftermath) findWork(ctx context.Context) error {
	unfinished := sync.OnceValues(func() ([]work.UnfinishedWork, error) { return workledger.Ledger{Replica: x.Replica}.List(ctx, "") })
	for _, w := range x.writes {
		removesTrigger := w.Class == kinds.Triggers.Class && w.Value == nil
		if !removesTrigger && w.Class != kinds.JobUnits.Class {
			continue
		}
		all, err := unfinished()
		if err != nil {
			return err
		}
		ofUnit := slices.DeleteFunc(slices.Clone(all), func(u work.UnfinishedWork) bool { return u.ID == "" || string(u.Unit) != w.Name })
		switch {
		case removesTrigger:
			x.addSaid(effect.LostWork, objectOf(kinds.Triggers, w.Name), work.FilesOfTrigger(all, w.Name))
		case w.Value == nil:
			err = x.findWorkOfUnit(ctx, ofUnit, futago.JobID(w.Name))
		default:
			var said *futago.Fact
			said, err = x.givenUpWith(ctx, ofUnit, w)
			x.addGivenUp(objectOf(kinds.JobUnits, w.Name), said)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addSaid adds a loss that is a sentence, unless that is nil.
func (x *aftermath) addSaid(kind effect.LossKind, of effect.Object, said *futago.Fact) {
	if said != nil {
		x.losses = append(x.losses, effect.Loss{Kind: kind, Of: of, What: fact.Text(said), Fact: said})
	}
}

// addGivenUp adds owed work that is given up, unless the sentence about it is nil.
func (x *aftermath) addGivenUp(of effect.Object, said *futago.Fact) {
	if said != nil {
		x.losses = append(x.losses, effect.Loss{Kind: effect.LostWork, Of: of, What: fact.Text(said), Fact: said, NeedsForce: true})
	}
}

// ownerOf returns the object without which a piece of work is given up. For a file that still waits, that
// is its trigger, which could start another unit for it.
func ownerOf(w *work.UnfinishedWork) effect.Object {
	if w.State == "waiting" && w.Cause.Kind == "file" {
		return objectOf(kinds.Triggers, w.Cause.By)
	}
	return objectOf(kinds.JobUnits, string(w.Unit))
}

// findWorkOfUnit finds what a removed unit takes along.
func (x *aftermath) findWorkOfUnit(ctx context.Context, list []work.UnfinishedWork, unit futago.JobID) error {
	byOwner := map[effect.Object][]work.UnfinishedWork{}
	for _, w := range list {
		owner := ownerOf(&w)
		byOwner[owner] = append(byOwner[owner], w)
	}
	for owner, pieces := range byOwner {
		x.addGivenUp(owner, work.GivenUp(pieces))
	}
	err := alert.EachOpenSubject(ctx, x.Replica.Records(), func(s alert.Subject) {
		if s.Source == alert.FromSystem && s.Name == workledger.JobFailed && s.Key == string(unit) {
			x.add(effect.LostAlert, objectOf(kinds.JobUnits, string(unit)), s.Title())
		}
	})
	if err != nil {
		return err
	}
	page, err := x.Replica.Store.Sessions(ctx, futago.SessionQuery{Unit: unit, Limit: 10})
	hadDays := slices.ContainsFunc(page.Sessions, func(h futago.SessionHead) bool { return !h.Trigger.Due.IsZero() && h.Trigger.Run == "" })
	if hadDays {
		x.addSaid(effect.LostDays, objectOf(kinds.JobUnits, string(unit)), workfact.ForgetsDays.New(unit))
	}
	return err
}

// twinsOf warns of the stored triggers that take the same files as a new one.
func (e Editor) twinsOf(ctx context.Context, added *futago.Trigger) (notes []string, _ error) {
	if added.File == nil || added.Disabled {
		return nil, nil
	}
	stored, err := e.Replica.Store.Triggers(ctx)
	for _, t := range stored {
		sameFiles := t.File != nil && t.File.On == added.File.On && t.File.Path == added.File.Path
		isPruned := e.Request.Assumes(resource.Target{Class: kinds.PrunedTrigger, Name: t.Name})
		if sameFiles && !t.Disabled && !isPruned {
			notes = append(notes, fact.Text(workfact.AlsoWatched.New(t.Name, t.File.Path)))
		}
	}
	return notes, err
}

// givenUpWith names what is owed of the jobs that a unit loses. list is its unfinished work.
func (e Editor) givenUpWith(ctx context.Context, list []work.UnfinishedWork, unit record.Doc) (*futago.Fact, error) {
	var next futago.JobUnit
	if len(list) == 0 || json.Unmarshal(unit.Value, &next) != nil {
		return nil, nil //nolint:nilnil,nilerr // nothing is owed, or the commit reports the error
	}
	stored, err := e.Replica.Store.JobUnit(ctx, next.ID)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return nil, err
	}
	had, stays := work.Leaves(&stored.Job), work.Leaves(&next.Job)
	isKept := func(id futago.JobID) bool { return slices.Contains(stays, id) }
	wentEarlier := func(id futago.JobID) bool { return !slices.Contains(had, id) }
	var jobs []futago.JobID
	var affected []work.UnfinishedWork
	for _, w := range list {
		lost := slices.DeleteFunc(w.JobsLeft(), func(id futago.JobID) bool { return isKept(id) || wentEarlier(id) })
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
	added := slices.DeleteFunc(stays, func(id futago.JobID) bool { return slices.Contains(had, id) })
	if len(added) > 0 {
		said = fact.All(said, workfact.RunsNewJobs.New(work.Names(added)))
	}
	return said, nil
}
