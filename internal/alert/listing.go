package alert

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// listing is one call of [ArchiveIndex.List]. It orders the stored alerts by their heads, and then decodes
// only those of the page.
type listing struct {
	query   Query
	records record.Reader
	archive *ArchiveIndex
	policy  *policy
	filter  Selector

	candidates []candidate
	// unread is the ID below which the archive has not been searched, or 0.
	unread uint64
	// worst is the priority of each node's worst open alert, whatever the query selects.
	worst map[futago.FacilityID]Priority
}

// candidate is an alert after the query's cursor.
type candidate struct {
	// liveEntry keeps nothing for an archived alert.
	liveEntry
	cursor uint64
}

// findCandidates leaves them in the order of the list.
func (l *listing) findCandidates(ctx context.Context) (err error) {
	if l.query.Resolved {
		err = l.findResolved(ctx)
	} else {
		err = l.findLive(ctx)
	}
	l.candidates = slices.DeleteFunc(l.candidates, func(c candidate) bool { return c.id < l.unread })
	slices.SortFunc(l.candidates, func(a, b candidate) int { return cmp.Compare(b.cursor, a.cursor) })
	l.candidates = slices.CompactFunc(l.candidates, func(a, b candidate) bool { return a.id == b.id }) // archived between the two reads
	return err
}

func (l *listing) findLive(ctx context.Context) error {
	entries, err := l.archive.unarchived.read(ctx, l.records, l.archive)
	maySelect := l.archivedFilter()
	var head Alert
	for _, e := range entries {
		t := e.traits.Value()
		head.ID, head.Priority = e.id, t.priority
		node := futago.FacilityID(t.node)
		wantsStatus := l.query.hasStatus() && (!l.query.OwnStatus || t.node == l.query.On)
		if wantsStatus && head.Open() && head.Priority.Rank() > l.worst[node].Rank() {
			l.worst[node] = head.Priority
		}
		onEarlierPage := l.query.Cursor > 0 && head.cursor() >= l.query.Cursor
		if !onEarlierPage && head.Open() != l.query.Resolved && maySelect(e.archived) {
			l.candidates = append(l.candidates, candidate{e, head.cursor()})
		}
	}
	return err
}

// findResolved searches from the newest alert until the page can be filled, or the period is long past.
func (l *listing) findResolved(ctx context.Context) error {
	if err := l.findLive(ctx); err != nil {
		return err
	}
	if err := l.archive.refresh(ctx, l.records); err != nil {
		return err
	}
	q := &l.query
	enough := len(l.candidates) + cmp.Or(q.Limit, defaultLimit)
	longPast := q.From.Add(-lookBack).Unix()
	old := 0 // consecutive alerts, because a wrong clock may have dated some
	maySelect := l.archivedFilter()
	last := cmp.Or(q.Cursor, math.MaxUint64)
	for scanned := 0; scanned < maxScan; {
		entries, read, err := l.archive.before(ctx, l.records, last)
		if err != nil || len(entries) == 0 {
			return err
		}
		if read {
			scanned += len(entries)
		}
		for _, e := range entries {
			last = e.id
			old++
			if e.since > longPast {
				old = 0
			}
			if maySelect(e) {
				l.candidates = append(l.candidates, candidate{liveEntry{archived: e}, e.id})
			}
			if len(l.candidates) > enough {
				l.unread = last
			}
			if l.unread != 0 || old == scanStep {
				return nil
			}
		}
	}
	l.unread = last
	return nil
}

// archivedFilter returns a test that is true of every alert that selects accepts, and of few others.
func (l *listing) archivedFilter() func(archived) bool {
	q := &l.query
	from, activeFrom, to := q.From.Unix(), q.ActiveFrom.Unix(), q.To.Unix()
	var only futago.Node // if the filter has one node, the scopes of all others need no lookup
	if len(l.filter.On) == 1 {
		only, _ = l.policy.Nodes.Node(l.filter.On[0])
	}
	var head Alert
	return func(e archived) bool {
		inactive := !q.ActiveFrom.IsZero() && e.lastLine < activeFrom
		if inactive || (q.Resolved && e.changed < from) || (!q.To.IsZero() && e.since > to) {
			return false
		}
		t := e.traits.Value()
		if only.ID != "" && t.node != string(only.ID) && !mayBeOfPair(t.name) {
			return false
		}
		head.Name, head.Node, head.Priority = t.name, t.node, t.problem
		if !t.priority.Closes() {
			head.Priority = t.priority
		}
		return !q.hides(t.priority) && (mayBeOfPair(t.name) || l.policy.selects(&l.filter, &head))
	}
}

func (l *listing) selects(a *Alert) bool {
	q := &l.query
	if a.Open() == q.Resolved || q.hides(a.Priority) {
		return false
	}
	if q.Joined && q.Name == "" && a.ReportedBy != 0 {
		return false
	}
	active := q.ActiveFrom.IsZero() || slices.ContainsFunc(a.History, func(e Entry) bool { return q.active(e.At) })
	return active && q.overlaps(a) && l.policy.selects(&l.filter, a)
}

// lacksLabel reports whether the stored text of a posted alert shows that it lacks the query's label.
func (l *listing) lacksLabel(ctx context.Context, id uint64) (bool, error) {
	label := l.query.Label
	mayBeEscaped := func(r rune) bool { return r < ' ' || r > '~' || strings.ContainsRune(`"\<>&`, r) }
	if label.Value == "" || strings.ContainsFunc(label.Name+label.Value, mayBeEscaped) {
		return false, nil
	}
	doc, err := l.records.Get(ctx, string(Live), DocName(id))
	if err != nil {
		return false, err
	}
	hasOwnLabels := bytes.Contains(doc, []byte(`"source":"`+FromPrometheus+`"`)) && bytes.Contains(doc, []byte(`"labels":{`))
	return hasOwnLabels && !bytes.Contains(doc, []byte(`"`+label.Name+`":"`+label.Value+`"`)), nil
}

// readPage decodes candidates until the page is full. They may have changed since they were found.
func (l *listing) readPage(ctx context.Context) (Page, error) {
	limit := cmp.Or(l.query.Limit, defaultLimit)
	page := Page{Next: l.unread, Alerts: make([]Alert, 0, max(0, min(limit, len(l.candidates))))}
	sent := deliveries{l.records, map[uint64]*Delivery{}}
	for i, c := range l.candidates {
		if len(page.Alerts) == limit {
			page.Next = l.candidates[i-1].cursor
			break
		}
		lacks, err := l.lacksLabel(ctx, c.id)
		if err != nil {
			return page, err
		}
		if lacks {
			continue
		}
		shared, err := c.alert(ctx, l.records)
		if err != nil {
			return page, err
		}
		if shared == nil || !l.selects(shared) {
			continue
		}
		page.Alerts = append(page.Alerts, *shared)
		a := &page.Alerts[len(page.Alerts)-1]
		a.Notified, a.Closed = slices.Clone(a.Notified), slices.Clone(a.Closed) // assess edits them
		if err := sent.assess(ctx, a); err != nil {
			return Page{}, err
		}
		a.NameAcknowledger()
		if !l.query.History {
			a.History = nil
		}
		a.Earlier = nil
		a.Labels = a.AllLabels(l.policy.Nodes)
	}
	return page, nil
}
