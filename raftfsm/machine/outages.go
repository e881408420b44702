package machine

import (
	"encoding/json"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/outage"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/store"
)

// termGap is the time between a term's first entry and the entry before it.
type termGap struct {
	term   uint64
	period futago.Period
}

// GapBefore returns the time without entries before a term. It is known only for the latest term,
// from cluster version 5, and if this process has applied the term's first entry, as its leader has.
func (m *Machine) GapBefore(term uint64) (_ futago.Period, known bool) {
	g := m.termGap.Load()
	if g == nil || g.term != term {
		return futago.Period{}, false
	}
	return g.period, true
}

// noteOutage records the gap before a term's first entry, whose time is at.
func (t *transaction) noteOutage(term uint64, at int64) error {
	last := &t.m.applied
	if term == last.Term || t.m.version < clusterversion.V5 {
		return nil
	}
	gap := futago.Period{From: time.Unix(0, last.LogTime).UTC(), Until: time.Unix(0, at).UTC()}
	t.m.termGap.Store(&termGap{term: term, period: gap})
	if !outage.Counts(gap) {
		return nil
	}
	list, err := readOutages(t.tx)
	if err != nil {
		return err
	}
	value, err := json.Marshal(list.With(gap))
	if err != nil {
		return err
	}
	return t.tx.Records().Write(record.Doc{Class: string(outage.Stored), Name: outage.Name, Value: value})
}

func readOutages(tx *store.Tx) (list outage.List, _ error) {
	stored, err := tx.Records().Get(string(outage.Stored), outage.Name)
	if err == nil && stored != nil {
		err = json.Unmarshal(stored, &list)
	}
	return list, err
}

var _ outage.Source = (*world)(nil)

// Outages implements [outage.Source].
func (w *world) Outages() outage.List {
	list, err := w.outages()
	w.keep(err)
	return list
}
