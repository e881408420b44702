package monitors

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// logHolders has the agent that reads each log, by logName.
	logHolders record.Class[logHolder] = "log reader"
	// logParts has the parts of the positions, by logName followed by the part's key.
	logParts = "log position"
)

type logHolder struct {
	Agent string `json:"agent"`
	Epoch uint64 `json:"epoch"`
}

// logName is MONITOR/NODE/KEY/.
type logName string

func nameLog(t target, key string) logName { return logName(t.String() + "/" + key + "/") }

// readsLog reports whether a monitor reads those files.
func (c *config) readsLog(name logName) bool {
	monitor, rest, _ := strings.Cut(string(name), "/")
	node, _, _ := strings.Cut(rest, "/")
	in := c.find(target{monitor, futago.FacilityID(node)})
	if in == nil || in.assignment == nil || in.assignment.Check.Log == nil {
		return false
	}
	return name == nameLog(in.target, in.assignment.Check.Log.Key())
}

// heldLogs are the logs of one request, with their holders. No other request changes them until release.
type heldLogs struct {
	e       *Engine
	agent   futago.Agent
	holders map[logName]logHolder
	// superseded says that the agent must claim some log again.
	superseded bool
}

func (e *Engine) newHeldLogs(a futago.Agent) *heldLogs {
	return &heldLogs{e: e, agent: a, holders: map[logName]logHolder{}}
}

func (h *heldLogs) hold(ctx context.Context, c *config, name logName) (holder logHolder, err error) {
	holder, held := h.holders[name]
	if held {
		return holder, nil
	}
	_, busy := h.e.reporting.LoadOrStore(name, true)
	if busy {
		return holder, futago.Errorf(futago.CodeUnavailable, "the agent's previous report is still being committed").WithAction("retry")
	}
	holder, _, err = logHolders.Get(ctx, c.records, string(name))
	h.holders[name] = holder
	return holder, err
}

func (h *heldLogs) release() {
	for name := range h.holders {
		h.e.reporting.Delete(name)
	}
}

func logOf(entry *monitoring.Entry) logName {
	return nameLog(target{entry.Monitor, entry.Node}, entry.Reader.Log)
}

// holdAll holds the logs of a report. It includes repeated entries, whose first answer was lost.
func (h *heldLogs) holdAll(ctx context.Context, c *config, r monitoring.Report) error {
	const maxKey = 64
	for _, entry := range r.Entries {
		if entry.Reader.Epoch == 0 {
			continue
		}
		if entry.Part != nil && (len(entry.Part.Key) > maxKey || len(entry.Part.Value) > monitoring.MaxLogPartBytes) {
			return futago.Errorf(futago.CodeInvalid, "the report has an invalid bookmark")
		}
		holder, err := h.hold(ctx, c, logOf(&entry))
		if err != nil {
			return err
		}
		h.superseded = h.superseded || holder != logHolder{h.agent.ID, entry.Reader.Epoch}
	}
	return nil
}

// covers reports whether an entry belongs to a log with a replicated position.
func (h *heldLogs) covers(entry *monitoring.Entry) bool {
	return entry.Reader.Epoch > 0 && h.holders[logOf(entry)].Epoch > 0
}

// take adds such an entry to a batch, unless it is a former holder's.
func (h *heldLogs) take(c *config, b *record.Batch, entry *monitoring.Entry) {
	name := logOf(entry)
	switch {
	case h.holders[name] != logHolder{h.agent.ID, entry.Reader.Epoch}:
	case entry.Line != nil:
		b.Events = append(b.Events, c.lineEvent(entry))
	case entry.Gap != nil:
		skipped := clusterfact.LogSkipped.New(entry.Monitor, entry.Node, h.agent.Name, entry.Gap.Bytes, entry.Gap.File)
		if entry.Gap.Rotated {
			skipped = clusterfact.JournalRotated.New(entry.Monitor, entry.Node)
		}
		b.Events = append(b.Events, record.Event{Topic: "monitor", Severity: futago.SeverityWarning, Message: fact.Text(skipped)})
	case entry.Part != nil:
		doc := record.Doc{Class: logParts, Name: string(name) + entry.Part.Key, Value: entry.Part.Value}
		b.Writes = slices.DeleteFunc(b.Writes, func(w record.Doc) bool { return w.Name == doc.Name })
		b.Writes = append(b.Writes, doc)
	}
}

// outcome is the answer to a report that has been committed.
func (h *heldLogs) outcome() error {
	if h.superseded {
		return clusterfact.LogSuperseded.Error(futago.CodeConflict)
	}
	return nil
}

// ClaimLog makes an agent the reader of its node's log, and returns the committed position.
func (e *Engine) ClaimLog(ctx context.Context, a futago.Agent, claim monitoring.LogClaim) (p monitoring.LogProgress, _ error) {
	c, err := e.current(ctx)
	if err != nil {
		return p, err
	}
	name := nameLog(target{claim.Monitor, claim.Node}, claim.Log)
	if !c.readsLog(name) {
		return p, nil
	}
	logs := e.newHeldLogs(a)
	defer logs.release()
	holder, err := logs.hold(ctx, c, name)
	if err != nil {
		return p, err
	}
	next := holder.after(logHolder{a.ID, claim.Epoch})
	if next != holder {
		var b record.Batch
		if err := logHolders.Put(&b, string(name), next); err != nil {
			return p, err
		}
		if err := e.o.Alerts.Submit(e.term, alert.Input{Writes: b.Writes}); err != nil { //nolint:contextcheck // the commit must outlive a cancelled request
			return p, futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
		}
	}
	within := record.Prefix(string(name))
	within.Limit = monitoring.MaxLogParts
	docs, err := c.records.Scan(ctx, logParts, within)
	p = monitoring.LogProgress{Epoch: next.Epoch, Parts: map[string]json.RawMessage{}}
	for _, d := range docs {
		p.Parts[d.Name[len(name):]] = d.Value
	}
	return p, err
}

// after returns the holder after a claim.
func (h logHolder) after(claimant logHolder) logHolder {
	switch {
	case h.Epoch == 0: // the claimant's outbox stays valid
		claimant.Epoch = max(claimant.Epoch, 1)
	case h != claimant:
		claimant.Epoch = max(claimant.Epoch, h.Epoch) + 1
	}
	return claimant
}

// pruneLogs deletes the positions that no monitor uses.
func (e *Engine) pruneLogs(ctx context.Context, c *config) error {
	holders, err := c.records.Scan(ctx, string(logHolders), record.Range{OnlyNames: true})
	if err != nil {
		return err
	}
	for _, holder := range holders {
		if c.readsLog(logName(holder.Name)) {
			continue
		}
		parts, err := c.records.Scan(ctx, logParts, record.Prefix(holder.Name))
		if err != nil {
			return err
		}
		e.mu.Lock()
		for _, part := range parts {
			e.writes = append(e.writes, record.Doc{Class: logParts, Name: part.Name})
		}
		e.writes = append(e.writes, record.Doc{Class: string(logHolders), Name: holder.Name})
		e.mu.Unlock()
	}
	return nil
}
