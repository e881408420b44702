package alert

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
)

// listing is one call of [List]. It orders the stored alerts by their heads, and then decodes
// only those of the page.
type listing struct {
	query   Query
	records record.Reader
	policy  *policy
	filter  Selector

	candidates []candidate
	// possible counts the candidates that are not excluded, and more says that the archive has unread ones.
	possible int
	more     bool
	// worst is the priority of each node's worst open alert, whatever the query.
	worst map[futago.FacilityID]Priority
}

// candidate is an alert after the query's cursor.
type candidate struct {
	id     uint64
	cursor uint64
	// excluded marks a resolved alert that only counts towards maxScan.
	excluded bool
}

// findCandidates leaves them in the order of the list.
func (l *listing) findCandidates(ctx context.Context) error {
	var head Alert
	visit := func(doc []byte) error {
		if err := decodeHead(doc, &head); err != nil {
			return err
		}
		l.consider(&head, doc)
		return nil
	}
	if err := eachDoc(ctx, l.records, string(Live), record.Range{}, visit); err != nil {
		return err
	}
	if l.query.Resolved {
		if err := l.findArchived(ctx); err != nil {
			return err
		}
	}
	slices.SortFunc(l.candidates, func(a, b candidate) int { return cmp.Compare(b.cursor, a.cursor) })
	l.candidates = slices.CompactFunc(l.candidates, func(a, b candidate) bool { return a.id == b.id }) // archived between the two reads
	return nil
}

var errEnough = errors.New("the page needs no older alert")

// findArchived reads from the newest alert until the page can be filled, or the period is long past.
func (l *listing) findArchived(ctx context.Context) error {
	q := &l.query
	within := record.Range{Descending: true, Limit: maxScan + 1}
	if q.Cursor > 0 {
		within.Before = DocName(q.Cursor)
	}
	var head Alert
	enough := l.possible + cmp.Or(q.Limit, defaultLimit)
	recent := func(t time.Time) bool { return q.From.Sub(t) < lookBack }
	old := 0 // consecutive alerts, because a wrong clock may have dated some
	err := eachDoc(ctx, l.records, string(Archive), within, func(doc []byte) error {
		if err := decodeHead(doc, &head); err != nil {
			return err
		}
		l.consider(&head, doc)
		old++
		if hasTime(doc, "since", recent) {
			old = 0
		}
		l.more = l.possible > enough && q.Priority == "" // a head does not show the priority
		if l.more || old == scanStep {
			return errEnough
		}
		return nil
	})
	if l.more {
		l.candidates = slices.DeleteFunc(l.candidates, func(c candidate) bool { return c.id < head.ID })
	}
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

func (l *listing) consider(head *Alert, doc []byte) {
	node := futago.FacilityID(head.Node)
	if head.Open() && head.Priority.Rank() > l.worst[node].Rank() {
		l.worst[node] = head.Priority
	}
	onEarlierPage := l.query.Cursor > 0 && head.cursor() >= l.query.Cursor
	if onEarlierPage || head.Open() == l.query.Resolved {
		return
	}
	possible := l.maySelect(head, doc)
	if possible {
		l.possible++
	}
	if possible || l.query.Resolved {
		l.candidates = append(l.candidates, candidate{id: head.ID, cursor: head.cursor(), excluded: !possible})
	}
}

// maySelect is true of every alert that selects accepts, and of few others.
func (l *listing) maySelect(head *Alert, doc []byte) bool {
	q := &l.query
	filter := l.filter
	if head.Priority.Closes() {
		filter.Priorities = nil // the head lacks the priority of its problem
	}
	switch {
	case q.hides(head.Priority), !l.policy.selects(&filter, head):
		return false
	case !q.To.IsZero() && !hasTime(doc, "since", q.beforeEnd):
		return false
	case !head.Open() && !hasTime(doc, "changed_at", q.afterStart):
		return false
	}
	return q.ActiveFrom.IsZero() || hasTime(doc, "at", q.active)
}

func (l *listing) selects(a *Alert) bool {
	q := &l.query
	if a.Open() == q.Resolved || q.hides(a.Priority) {
		return false
	}
	active := q.ActiveFrom.IsZero() || slices.ContainsFunc(a.History, func(e Entry) bool { return q.active(e.At) })
	return active && q.overlaps(a) && l.policy.selects(&l.filter, a)
}

// readPage decodes candidates until the page is full. They may have changed since they were found.
func (l *listing) readPage(ctx context.Context) (Page, error) {
	limit := cmp.Or(l.query.Limit, defaultLimit)
	page := Page{Alerts: make([]Alert, 0, max(0, min(limit, len(l.candidates))))}
	sent := deliveries{l.records, map[uint64]*Delivery{}}
	for i, c := range l.candidates {
		lastRead := l.more && i == len(l.candidates)-1
		full := len(page.Alerts) == limit || lastRead || l.query.Resolved && i == maxScan
		if c.excluded && !full {
			continue
		}
		a, found, err := firstOf(ctx, l.records, c.id, Live, Archive)
		if err != nil {
			return page, err
		}
		if full {
			tooOld := l.query.Resolved && found && l.query.From.Sub(a.Since) >= lookBack
			if !tooOld {
				page.Next = l.candidates[i-1].cursor
			}
			break
		}
		if !found || !l.selects(&a) {
			continue
		}
		a.Restore()
		if err := sent.assess(ctx, &a); err != nil {
			return page, err
		}
		if !l.query.History {
			a.History = nil
		}
		a.Earlier = nil
		a.Labels = a.AllLabels(l.policy.Nodes)
		page.Alerts = append(page.Alerts, a)
	}
	return page, nil
}
