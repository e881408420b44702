package monitors

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// cursors holds the last committed entry of each agent's outbox, by agent ID.
const cursors record.Class[monitoring.Position] = "monitor cursor"

const maxPath = 1024

// Report evaluates an agent's results and turns its log records into events. Events are
// committed with the agent's cursor, so a repeated report adds none. It returns once its samples
// are committed too; the history ignores repeated ones.
func (e *Engine) Report(ctx context.Context, a futago.Agent, r monitoring.Report) error {
	malformed := func(entry monitoring.Entry) bool {
		return len(entry.Stream) > 64 || !futago.FacilityID(entry.Monitor).Valid()
	}
	if len(r.Entries) > monitoring.MaxReportEntries || slices.ContainsFunc(r.Entries, malformed) {
		return futago.Errorf(futago.CodeInvalid, "a report has at most %d entries, each with a valid stream and monitor name", monitoring.MaxReportEntries)
	}
	c, err := e.current(ctx)
	if err != nil {
		return err
	}
	nodes, former, err := e.o.Agents.Served(a)
	if err != nil {
		return err
	}
	if len(nodes)+len(former) == 0 {
		return futago.Errorf(futago.CodeUnavailable, "the agent serves no node, so its results must wait").WithAction("see futago agents")
	}
	if _, busy := e.reporting.LoadOrStore(a.ID, true); busy {
		return futago.Errorf(futago.CodeUnavailable, "the agent's previous report is still being committed").WithAction("retry")
	}
	defer e.reporting.Delete(a.ID)
	cursor, _, err := cursors.Get(ctx, c.records, a.ID)
	if err != nil {
		return err
	}
	logs := e.newHeldLogs(a)
	defer logs.release()
	if err := logs.holdAll(ctx, c, r); err != nil {
		return err
	}
	relay := e.newDelivery(c, nodes)
	defer relay.done(r)
	var b record.Batch
	changed, foreign := false, 0
	for _, entry := range r.Entries {
		if entry.Stream != "" { // otherwise it bypassed the outbox
			if entry.Stream == cursor.Stream && entry.Number <= cursor.Number {
				continue
			}
			cursor = entry.Position
		}
		switch in, serves := c.find(target{entry.Monitor, entry.Node}), slices.Contains(nodes, entry.Node); {
		case logs.covers(&entry):
			logs.take(c, &b, &entry)
		case entry.Part != nil, entry.Gap != nil: // of a position that was deleted
		case (entry.Line != nil || entry.Bookmark != nil) && relay.member(in) != "", entry.Bookmark != nil && serves && in != nil && in.onOwnAgent():
			if err := relay.takeRecord(&b, in, &entry); err != nil {
				return err
			}
		case entry.Line != nil && (serves || slices.Contains(former, entry.Node)):
			b.Events = append(b.Events, c.lineEvent(&entry))
		case entry.Request != "":
			e.requests.answer(nodes, &entry)
		case relay.member(in) == "" && (!serves || in != nil && in.via != ""):
			foreign++
		case in != nil && in.assignment != nil && in.assignment.Revision == entry.Revision:
			if err := e.awaitHistory(ctx, monitoring.History.Throttle); err != nil {
				return err
			}
			changed = e.takeIncidents(&b, in, entry.Incidents) || changed
			observe := e.observe
			if in.via != "" {
				observe = relay.observe
			}
			changed = observe(in, entry.At, in.variableSecrets.Result(in.definition.masker().Result(entry.Result)).Bounded()) || changed
		}
	}
	if foreign > 0 {
		e.env.Log.Warn("dropped monitoring entries for nodes that the agent does not serve", "agent", a.Name, "entries", foreign)
	}
	if err := e.awaitHistory(ctx, monitoring.History.Commit); err != nil {
		return err
	}
	if !changed && len(b.Events)+len(b.Writes) == 0 {
		return logs.outcome()
	}
	if err = cursors.Put(&b, a.ID, cursor); err == nil && changed {
		err = e.flush()
	}
	if err == nil {
		err = e.o.Alerts.Submit(e.term, alert.Input{Writes: b.Writes, Events: b.Events}) //nolint:contextcheck // the commit must outlive a cancelled request
	}
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
	}
	return logs.outcome()
}

func (e *Engine) awaitHistory(ctx context.Context, wait func(monitoring.History, context.Context) error) error {
	if e.o.History == nil {
		return nil
	}
	return wait(e.o.History, ctx)
}

// severityOf returns the severity that a record's monitor sets, or else the record's own.
func (c *config) severityOf(entry *monitoring.Entry) futago.Severity {
	name := entry.Line.Severity
	if in := c.find(target{entry.Monitor, entry.Node}); in != nil && in.policy.Log != nil {
		name = cmp.Or(in.policy.Log.Severity, name)
	}
	if severity, leveled := eventSeverities[entry.Line.Level]; leveled {
		return severity
	}
	if severity, err := futago.ParseSeverity(cmp.Or(name, "info")); err == nil {
		return severity
	}
	return futago.SeverityInfo
}

func (c *config) lineEvent(entry *monitoring.Entry) record.Event {
	l := entry.Line
	return record.Event{
		Topic: entry.Monitor, Severity: c.severityOf(entry), Message: monitoring.Clip(l.Text, monitoring.MaxLineBytes),
		Line: &record.Line{Node: entry.Node, File: monitoring.Clip(l.File, maxPath), ReadAt: entry.At.UTC(), Truncated: l.Truncated},
	}
}

// pruneCursors deletes the cursors of removed agents.
func (e *Engine) pruneCursors(ctx context.Context, replica *task.Replica) error {
	docs, err := replica.Records().Scan(ctx, string(cursors), record.Range{})
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, d := range docs {
		if _, enrolled := replica.Machine.Agent(d.Name); !enrolled {
			e.writes = append(e.writes, record.Doc{Class: string(cursors), Name: d.Name})
		}
	}
	return err
}
