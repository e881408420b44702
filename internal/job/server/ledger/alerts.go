package ledger

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// The alerts that stay open while their work is unfinished. Resolving one waives that work.
const (
	JobFailed     = "job-failed"
	JobNotStarted = "job-not-started"
)

// FailedSubject returns the subject of a record's job-failed alert.
func FailedSubject(x *work.Record) alert.Subject {
	s := alert.Subject{Source: alert.FromSystem, Name: JobFailed, Key: string(cmp.Or(x.Alerts.Inner, x.Unit)), Work: x.ID}
	if x.Alerts.Shared {
		s.Work = ""
	}
	s.Work = cmp.Or(x.Alerts.Owner, s.Work)
	return s
}

// StartSubject returns the subject of a missed start's alert. Its key is the trigger.
func StartSubject(x *work.Record) alert.Subject {
	return alert.Subject{Source: alert.FromSystem, Name: JobNotStarted, Key: x.Cause.By, Work: cmp.Or(x.Alerts.StartOwner, x.ID)}
}

// IsOfWork reports whether an alert is one of those two.
func IsOfWork(s alert.Subject) bool {
	return s.Source == alert.FromSystem && (s.Name == JobFailed || s.Name == JobNotStarted)
}

// Holds reports whether a record keeps one of those alerts open.
func Holds(x *work.Record, s alert.Subject) bool {
	if s.Name == JobFailed {
		return x.Alerts.Priority != "" && FailedSubject(x) == s
	}
	return x.Alerts.NotStarted != "" && StartSubject(x) == s
}

// GivesUp reports whether resolving an alert waives a record. It spares a failure that the operator has not seen.
func GivesUp(c *alert.Closing, x *work.Record) bool {
	return IsOfWork(c.Subject) && Holds(x, c.Subject) && !x.Since.After(c.At) && !x.Last().At.After(c.At)
}

// WaiverOf returns the waiver of the work that a closing gives up.
func WaiverOf(c *alert.Closing) work.Waiver {
	return work.Waiver{Why: work.AlertClosed, By: c.By, Comment: c.Comment, At: c.At}
}

// OfAlerts returns the records that keep some alerts open, the oldest first. Nested work precedes that around it.
func (l Ledger) OfAlerts(ctx context.Context, subjects ...alert.Subject) ([]work.Record, error) {
	subjects = slices.DeleteFunc(slices.Clone(subjects), func(s alert.Subject) bool { return !IsOfWork(s) })
	if len(subjects) == 0 {
		return nil, nil
	}
	list, err := work.Active.Scan(ctx, l.Records(), record.Range{})
	list = slices.DeleteFunc(list, func(x work.Record) bool {
		return !slices.ContainsFunc(subjects, func(s alert.Subject) bool { return Holds(&x, s) })
	})
	slices.SortFunc(list, func(a, b work.Record) int {
		return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.Alerts.Inner, b.Alerts.Inner), cmp.Compare(a.ID, b.ID))
	})
	return list, err
}

// NameOwedWork makes each open alert whose first piece of work is over name the oldest that is owed.
// The stored subject keeps the first, because it identifies the alert.
func (l Ledger) NameOwedWork(ctx context.Context, alerts ...*alert.Alert) error {
	var outdated []*alert.Alert
	var subjects []alert.Subject
	for _, a := range alerts {
		if !IsOfWork(a.Subject) || a.Work == "" || !a.Open() {
			continue
		}
		first, found, err := work.Active.Get(ctx, l.Records(), a.Work)
		if err != nil {
			return err
		}
		if !found || !Holds(&first, a.Subject) {
			outdated = append(outdated, a)
			subjects = append(subjects, a.Subject)
		}
	}
	list, err := l.OfAlerts(ctx, subjects...)
	for _, a := range outdated {
		i := slices.IndexFunc(list, func(x work.Record) bool { return Holds(&x, a.Subject) })
		if i >= 0 {
			a.Work = list[i].ID
		}
	}
	return err
}
