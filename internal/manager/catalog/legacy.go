package catalog

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/raftfsm/command"
)

// Below cluster version 7, monitors and dependencies cannot record their template, and it is
// inferred from their names. At version 7 the leader stores the inferred origins, once.

// originsRecorded has the document markName from the moment when only stored origins count.
const (
	originsRecorded record.Class[bool] = "template origins"
	markName        string             = "recorded"
)

// recordsOrigins reports whether a monitor without an origin is the site's own.
func recordsOrigins(ctx context.Context, r record.Reader, v clusterversion.Version) (bool, error) {
	if v < clusterversion.V7 {
		return false, nil
	}
	_, marked, err := originsRecorded.Get(ctx, r, markName)
	if err != nil || marked {
		return marked, err
	}
	some, err := r.Scan(ctx, monitoring.Monitors.Class, record.Range{Limit: 1})
	return len(some) == 0, err
}

// markNewSite adds the mark to the batch that writes a site's first monitor, since there is nothing to infer.
func (e Editor) markNewSite(ctx context.Context, b *record.Batch) error {
	if !slices.ContainsFunc(b.Writes, func(d record.Doc) bool { return d.Class == monitoring.Monitors.Class }) {
		return nil
	}
	_, marked, err := originsRecorded.Get(ctx, e.Replica.Records(), markName)
	if err != nil || marked {
		return err
	}
	isNew, err := recordsOrigins(ctx, e.Replica.Records(), e.version())
	if err != nil || !isNew {
		return err
	}
	return originsRecorded.Put(b, markName, true)
}

// withoutOrigins returns objects as a cluster below version 8 can store them. Below version 7 they have no origin.
// The origin of a named use stays, so that the write is refused.
func withoutOrigins(k resource.Kind, v clusterversion.Version, docs []json.RawMessage) []json.RawMessage {
	hasOrigin := k == monitoring.Monitors || k == alert.Dependencies
	if v >= clusterversion.V8 || !hasOrigin {
		return docs
	}
	docs = slices.Clone(docs)
	for i, doc := range docs {
		var fields, from map[string]json.RawMessage
		_ = json.Unmarshal(doc, &fields) // planning reports an invalid object
		_ = json.Unmarshal(fields["from"], &from)
		if fields["from"] == nil || from["use"] != nil {
			continue
		}
		if v < clusterversion.V7 {
			delete(fields, "from")
		} else if from != nil {
			maps.DeleteFunc(from, func(field string, _ json.RawMessage) bool { return slices.Contains(originsOfV8, field) })
			fields["from"], _ = json.Marshal(from) // they came from JSON
		}
		docs[i], _ = json.Marshal(fields)
	}
	return docs
}

// originsOfV8 are the fields of an origin that a cluster at version 7 does without.
var originsOfV8 = []string{"standalone", "replaces", "exported"}

// adoptDependencies gives an origin to each new dependency that an earlier release has written for a template.
func (e Editor) adoptDependencies(ctx context.Context, k resource.Kind, c *resource.Change) error {
	if k != alert.Dependencies || len(c.Set) == 0 {
		return nil
	}
	s, err := readSite(ctx, e.Replica.Records(), e.Replica.Machine.Index(), e.version())
	if err != nil || !s.library.Recorded {
		return err
	}
	sent := make([]alert.Dependency, len(c.Set))
	for i, doc := range c.Set {
		_ = json.Unmarshal(doc, &sent[i]) // planning reports an invalid one
	}
	adopted := slices.Clone(sent)
	templates.AdoptDependencies(s.Site, adopted)
	c.Set = slices.Clone(c.Set)
	for i, d := range adopted {
		var fields map[string]json.RawMessage
		if d.From != sent[i].From && json.Unmarshal(c.Set[i], &fields) == nil {
			fields["from"], _ = json.Marshal(d.From) // both came from JSON
			c.Set[i], _ = json.Marshal(fields)
		}
	}
	return nil
}

// OriginKeeper is the leader task that stores the origins of the objects from earlier releases.
type OriginKeeper struct {
	Env  task.Env
	Keys resource.Keys
}

// Run works until ctx is done.
func (k OriginKeeper) Run(ctx context.Context) { k.Env.Loop(ctx, "template origins", k.serve) }

func (k OriginKeeper) serve(ctx context.Context, r *task.Replica) error {
	propose := func(ctx context.Context, id command.ID, p command.Proposal) error {
		return k.Env.Propose(ctx, r, id, p)
	}
	var retry <-chan time.Time
	for {
		done, err := Editor{Replica: r, Keys: k.Keys, Propose: propose}.RecordOrigins(ctx)
		if err != nil && futago.CodeOf(err) != futago.CodeConflict {
			return fmt.Errorf("record the templates of monitors: %w", err)
		}
		retry = nil
		if !done {
			retry = time.After(keeperInterval)
		}
		select {
		case <-retry:
		case <-r.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// RecordOrigins stores the inferred origins, and reports whether none are left to infer. It
// overwrites no edit, because apply refuses a batch if the configuration has changed since.
func (e Editor) RecordOrigins(ctx context.Context) (done bool, _ error) {
	if e.version() < clusterversion.V7 {
		return false, nil
	}
	b, err := record.Begin(ctx, e.Replica.Records(), record.Configuration)
	if err != nil {
		return false, err
	}
	done, err = recordsOrigins(ctx, e.Replica.Records(), e.version())
	if err != nil || done {
		return done, err
	}
	docs, err := e.inferredOrigins(ctx)
	if err != nil {
		return false, err
	}
	docs = append(docs, record.Doc{Class: string(originsRecorded), Name: markName, Value: json.RawMessage("true")})
	b.Require(clusterversion.V7)
	for len(docs) > 0 {
		n := batchLength(docs)
		b.Writes, docs = docs[:n], docs[n:]
		e.ID = task.NewID()
		if err := e.Rewrite(ctx, &b); err != nil {
			return false, err
		}
	}
	return true, nil
}

// inferredOrigins returns the stored monitors and dependencies that gain an origin, with it.
func (e Editor) inferredOrigins(ctx context.Context) ([]record.Doc, error) {
	r := e.Replica.Records()
	own, err := templates.Templates.All(ctx, r)
	if err != nil {
		return nil, err
	}
	stored := templates.Site{Index: e.Replica.Machine.Index()}
	if stored.Monitors, err = monitoring.Monitors.All(ctx, r); err != nil {
		return nil, err
	}
	if stored.Dependencies, err = alert.Dependencies.All(ctx, r); err != nil {
		return nil, err
	}
	inferred := stored.WithOrigins(templates.Library{Own: own}.Available(nil))
	var b record.Batch
	for i, m := range inferred.Monitors {
		if m.From == stored.Monitors[i].From {
			continue
		}
		if err := monitoring.Monitors.Records().Put(&b, m.Name, m); err != nil {
			return nil, err
		}
	}
	for i, d := range inferred.Dependencies {
		if d.From == stored.Dependencies[i].From {
			continue
		}
		if err := alert.Dependencies.Records().Put(&b, d.Name, d); err != nil {
			return nil, err
		}
	}
	return b.Writes, nil
}

// DoubtfulOrigins reports the monitors whose names fit several templates, and the doubtful exemptions
// of nodes. It scans the monitors only after a change. The zero value is ready.
type DoubtfulOrigins struct{ scan cachedScan[[]*futago.Fact] }

// Report adds its advice to the status.
func (d *DoubtfulOrigins) Report(ctx context.Context, r *task.Replica, status *futago.ClusterStatus) {
	facts, _ := d.scan.get(ctx, r, doubtfulOrigins) // the scan of references reports unreadable monitors
	for _, f := range facts {
		clusterfact.Advise(status, f)
	}
}

func doubtfulOrigins(ctx context.Context, r *task.Replica) (facts []*futago.Fact, _ error) {
	s, err := readSite(ctx, r.Records(), r.Machine.Index(), r.Machine.Version())
	if !templates.Recorded(s.all) { // the advice needs a stored origin
		return nil, err
	}
	for i := range s.Monitors {
		m := &s.Monitors[i]
		if m.From != nil && len(m.From.Candidates) > 0 {
			facts = append(facts, clusterfact.OriginUnknown.New(m.Name, human.Few(m.From.Candidates)))
		}
	}
	facts = append(facts, templates.NewSurvey(s.all, s.Site).DoubtfulExemptions()...)
	return facts[:min(len(facts), maxReported)], err
}
