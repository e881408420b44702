package monitors

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/eventlog"
	"github.com/futago/futago/internal/replica/record"
)

// bookmarks has the position in a Windows event log, by target. It commits with the events
// before it, so a failover neither loses nor repeats one.
const bookmarks record.Class[eventlog.Bookmark] = "monitor bookmark"

var eventSeverities = map[int]futago.Severity{1: futago.SeverityCritical, 2: futago.SeverityError, 3: futago.SeverityWarning, 5: futago.SeverityDebug}

func (e *Engine) eventLogChecker(in *instance) monitoring.Checker {
	return eventlog.Remote(in.definition.EventLog, in.host, e.o.Keys, in.policy.TimeLimit(), eventCursor{e, in})
}

// eventCursor is that of an event log which the leader reads.
type eventCursor struct {
	e  *Engine
	in *instance
}

func (k eventCursor) With(ctx context.Context, read func(eventlog.Bookmark) error) error {
	c := k.e.config.Load()
	if c.find(k.in.target) != k.in { // a test or job
		return nil
	}
	if _, busy := k.e.reporting.LoadOrStore(k.in.target, true); busy { // with the previous definition
		return nil
	}
	defer k.e.reporting.Delete(k.in.target)
	at, _, err := bookmarks.Get(ctx, c.records, k.in.String())
	if err != nil {
		return err
	}
	return read(at)
}

func (k eventCursor) Commit(at eventlog.Bookmark, records []monitoring.Line) error {
	var b record.Batch
	if err := bookmarks.Put(&b, k.in.String(), at); err != nil || k.e.config.Load().find(k.in.target) == nil {
		return err
	}
	for i := range records {
		b.Events = append(b.Events, k.e.config.Load().lineEvent(&monitoring.Entry{Monitor: k.in.monitor, Node: k.in.node, At: k.e.env.Now(), Line: &records[i]}))
	}
	return k.e.o.Alerts.Submit(k.e.term, alert.Input{Writes: b.Writes, Events: b.Events})
}

// addBookmarks lets an agent continue where the previous reader of each event log stopped.
func (c *config) addBookmarks(ctx context.Context, plan *monitoring.Plan) (err error) {
	plan.Bookmarks = map[string]json.RawMessage{}
	for _, a := range slices.Concat(plan.Assignments, plan.Relayed) {
		if a.Check.EventLog != nil && err == nil {
			name := target{a.Monitor, a.Node}.String()
			plan.Bookmarks[name], err = c.records.Get(ctx, string(bookmarks), name)
		}
	}
	return err
}

// takeRecord adds a record or bookmark of an event log to a batch. Those of a replaced
// member are dropped, because its successor reads them again.
func (d delivery) takeRecord(b *record.Batch, in *instance, entry *monitoring.Entry) error {
	if in.definition.EventLog == nil || in.via != "" && d.member(in) != d.e.relay.current()[in.via].node {
		return nil
	}
	if entry.Line != nil {
		b.Events = append(b.Events, d.c.lineEvent(entry))
		return nil
	}
	const maxBookmark = 2 << 10
	var at eventlog.Bookmark
	if len(entry.Bookmark) > maxBookmark || json.Unmarshal(entry.Bookmark, &at) != nil {
		return futago.Errorf(futago.CodeInvalid, "the report has an invalid bookmark")
	}
	b.Writes = slices.DeleteFunc(b.Writes, func(w record.Doc) bool { return w.Name == in.String() })
	return bookmarks.Put(b, in.String(), at)
}

// pruneBookmarks deletes the bookmarks that no monitor uses.
func (e *Engine) pruneBookmarks(ctx context.Context, c *config) error {
	docs, err := c.records.Scan(ctx, string(bookmarks), record.Range{OnlyNames: true})
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, d := range docs {
		monitor, node, _ := strings.Cut(d.Name, "/")
		if in := c.find(target{monitor, futago.FacilityID(node)}); in == nil || in.definition.EventLog == nil {
			e.writes = append(e.writes, record.Doc{Class: string(bookmarks), Name: d.Name})
		}
	}
	return err
}
